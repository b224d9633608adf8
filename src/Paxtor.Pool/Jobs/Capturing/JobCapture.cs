using System.Linq.Expressions;

namespace Paxtor.Pool.Jobs;

/// <summary>Makes a job of a lambda without parameters. A map has a <see cref="JobTemplate{TIn}"/> instead.</summary>
internal static class JobCapture
{
    /// <summary>Evaluates and serializes the lambda's values, so that later changes do not reach the job.</summary>
    /// <param name="lambda">The lambda.</param>
    /// <param name="serializer">Writes the values.</param>
    /// <param name="result">The type of the result that the caller awaits. Null for none.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    public static CapturedJob Capture(LambdaExpression lambda, IPayloadSerializer serializer, Type? result = null)
    {
        JobLambda job = new(lambda, result, serializer);
        object?[] values = Array.ConvertAll(job.Values, static e => e is null ? null : ExpressionValues.Of(e));
        JobMethod method = job.MethodFor(values[0]);
        CallWriter call = new(method, serializer);
        call.WriteMethod(job.Services);
        for (int position = 0; position < values.Length; position++)
        {
            if (job.IsSent(position))
                call.Write(position, values[position]);
        }

        return new CapturedJob(method, call.End(), job.TokenIn(values)) { Conversion = job.Conversion };
    }
}
