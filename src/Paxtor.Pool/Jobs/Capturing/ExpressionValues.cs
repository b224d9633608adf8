using System.Linq.Expressions;
using System.Reflection;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Evaluates expressions without compiling them. Nearly all arguments of jobs are constants, captured locals (fields of
/// a closure) and members of these. Reflection reads them in some tens of nanoseconds. To compile an expression takes a
/// hundred microseconds.
/// </summary>
internal static class ExpressionValues
{
    private const BindingFlags Plain = BindingFlags.DoNotWrapExceptions;

    public static object? Of(Expression expression)
    {
        switch (expression)
        {
            case ConstantExpression constant:
                return constant.Value;
            case MemberExpression { Member: FieldInfo field } member:
                return field.GetValue(Target(member.Expression, field.Name));
            case MemberExpression { Member: PropertyInfo property } member when IsObject(member.Expression):
                return property.GetValue(Target(member.Expression, property.Name), Plain, null, null, null);
            case UnaryExpression { NodeType: ExpressionType.Convert, Method: null } convert when KeepsValue(convert):
                return Of(convert.Operand);
            case NewArrayExpression { NodeType: ExpressionType.NewArrayInit } array:
                return ArrayOf(array);
            case NewExpression { Constructor: { DeclaringType.IsAbstract: false } constructor } made
                when TakesValues(constructor):
                return constructor.Invoke(Plain, null, AllOf(made.Arguments), null);
            case MethodCallExpression call when IsObject(call.Object) && TakesValues(call.Method):
                return call.Method.Invoke(
                    Target(call.Object, call.Method.Name),
                    Plain,
                    null,
                    AllOf(call.Arguments),
                    null
                );
            default:
                return Expression
                    .Lambda<Func<object?>>(Expression.Convert(expression, typeof(object)))
                    .Compile(preferInterpretation: !Compilation.IsNeeded(expression))();
        }
    }

    /// <summary>Returns a function that evaluates an expression for many values of its parameter.</summary>
    /// <param name="expression">The expression.</param>
    /// <param name="input">The parameter.</param>
    /// <param name="mayChange">Whether to read a variable each time. Otherwise it is read now.</param>
    public static Func<TIn, object?> Reader<TIn>(Expression expression, ParameterExpression input, bool mayChange)
    {
        if (expression == input)
            return static value => value;
        if (!IsVariable(expression))
            return Expression
                .Lambda<Func<TIn, object?>>(Expression.Convert(expression, typeof(object)), input)
                .Compile();
        if (mayChange)
            return _ => Of(expression);
        object? constant = Of(expression);
        return _ => constant;
    }

    /// <summary>
    /// Whether a conversion does not change the boxed value: to a base class, an interface, object, or the nullable of
    /// the same type.
    /// </summary>
    public static bool KeepsValue(UnaryExpression convert) =>
        convert.Type.IsAssignableFrom(convert.Operand.Type)
        || Nullable.GetUnderlyingType(convert.Type) == convert.Operand.Type;

    private static bool IsVariable(Expression? expression) =>
        expression switch
        {
            null or ConstantExpression => true,
            MemberExpression { Member: FieldInfo } field => IsVariable(field.Expression),
            UnaryExpression { NodeType: ExpressionType.Convert, Method: null } convert => KeepsValue(convert)
                && IsVariable(convert.Operand),
            _ => false,
        };

    // Reflection would call a boxed copy of a struct, and so lose its changes. It has no box for an empty Nullable.
    private static bool IsObject(Expression? target) => target is not { Type.IsValueType: true };

    private static bool TakesValues(MethodBase method) =>
        !method.GetParameters().Any(static p => p.ParameterType is { IsByRef: true } or { IsByRefLike: true });

    private static object? Target(Expression? expression, string member) =>
        expression is null
            ? null
            : Of(expression)
                ?? throw new JobCaptureException($"An argument of the job reads '{member}' from a null object.");

    private static Array ArrayOf(NewArrayExpression array)
    {
        Array made = Array.CreateInstance(array.Type.GetElementType()!, array.Expressions.Count);
        for (int i = 0; i < made.Length; i++)
            made.SetValue(Of(array.Expressions[i]), i);
        return made;
    }

    private static object?[] AllOf(IReadOnlyList<Expression> expressions)
    {
        object?[] values = new object?[expressions.Count];
        for (int i = 0; i < values.Length; i++)
            values[i] = Of(expressions[i]);
        return values;
    }

    /// <summary>
    /// Finds what .NET's interpreter gets wrong. It cannot hold a span, which C# makes in <c>array.Contains(1)</c>, and
    /// it calls a copy of a struct that is a field of another struct.
    /// </summary>
    private sealed class Compilation : ExpressionVisitor
    {
        private bool isNeeded;

        public static bool IsNeeded(Expression expression)
        {
            Compilation visitor = new();
            visitor.Visit(expression);
            return visitor.isNeeded;
        }

        public override Expression? Visit(Expression? node)
        {
            isNeeded |=
                node
                    is { Type.IsByRefLike: true }
                        or MemberExpression
                        {
                            Member: FieldInfo,
                            Type: { IsValueType: true, IsPrimitive: false },
                            Expression.Type.IsValueType: true
                        };
            return base.Visit(node);
        }
    }
}
