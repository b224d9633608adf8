using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace Paxtor.Pool.Jobs;

/// <summary>Refuses an expression that is too deep for the code that evaluates or prints it by recursion.</summary>
internal sealed class ExpressionDepth : ExpressionVisitor
{
    public const int Max = 1_000;
    private int depth;

    /// <exception cref="JobCaptureException">The expression is nested too deeply.</exception>
    public static Expression Checked(Expression expression)
    {
        new ExpressionDepth().Visit(expression);
        return expression;
    }

    public override Expression? Visit(Expression? node)
    {
        if (node is null)
            return null;
        Enter();
        base.Visit(node);
        depth--;
        return node;
    }

    // Initializers of members nest without an expression between them.
    protected override MemberBinding VisitMemberBinding(MemberBinding node)
    {
        Enter();
        base.VisitMemberBinding(node);
        depth--;
        return node;
    }

    private void Enter()
    {
        if (++depth > Max || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new JobCaptureException(
                $"The job's lambda is nested at least {depth} levels deep. The limit is {Max} levels, or fewer on a "
                    + "small stack. Compute the arguments first, and pass them as variables."
            );
    }
}
