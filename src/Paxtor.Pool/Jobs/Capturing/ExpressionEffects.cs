using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Paxtor.Pool.Values;
using Paxtor.Serialization;

namespace Paxtor.Pool.Jobs;

/// <summary>Finds what an expression in the lambda of a map depends on, and what it may do.</summary>
internal sealed class ExpressionEffects : ExpressionVisitor
{
    private readonly ParameterExpression input;

    public ExpressionEffects(Expression expression, ParameterExpression input)
    {
        this.input = input;
        Visit(expression);
    }

    public bool UsesInput { get; private set; }

    /// <summary>Whether it runs code that may change a variable, or an object that a job gets.</summary>
    public bool MayChangeObjects { get; private set; }

    public override Expression? Visit(Expression? node)
    {
        UsesInput |= node == input;
        MayChangeObjects |= node switch
        {
            MemberExpression { Member: PropertyInfo { GetMethod: { } getter } } => MayChange(getter, []),
            MethodCallExpression call => MayChange(call.Method, [call.Object, .. call.Arguments]),
            NewExpression { Constructor: { } constructor } made => MayChange(constructor, made.Arguments),
            UnaryExpression { Method: { } method } unary => MayChange(method, [unary.Operand]),
            BinaryExpression { Method: { } method } binary => MayChange(method, [binary.Left, binary.Right]),
            InvocationExpression or MemberInitExpression or ListInitExpression => true,
            _ => false,
        };
        return base.Visit(node);
    }

    // The application's code can reach any object, and .NET's only its operands. No job can get a Random.
    private static bool MayChange(MethodBase method, IEnumerable<Expression?> operands)
    {
        bool isGetter = method.IsSpecialName && method.Name.StartsWith("get_", StringComparison.Ordinal);
        if (method.DeclaringType is null || !DataField.IsLibrary(method.DeclaringType))
            return !(isGetter && method.IsDefined(typeof(CompilerGeneratedAttribute)));
        return !isGetter
            && (method.GetParameters().Any(static p => p.ParameterType.IsByRef) || operands.Any(IsMutable));
    }

    // An interpolated string passes its parts as objects, or as an array of them.
    private static bool IsMutable(Expression? operand) =>
        operand switch
        {
            null => false,
            UnaryExpression { NodeType: ExpressionType.Convert, Method: null } boxed => IsMutable(boxed.Operand),
            NewArrayExpression array => array.Expressions.Any(IsMutable),
            _ => operand.Type != typeof(Random) && !ReadOnlyTypes.NeverChanges(operand.Type),
        };
}
