using System.Linq.Expressions;
using Paxtor.Pool.Globalization;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Makes the jobs of a map from its lambda, <c>input => Frames.Render(input, size)</c>. It evaluates all values for
/// each input, from left to right, as <c>Select</c> would. Not thread-safe.
/// </summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
internal sealed class JobTemplate<TIn>
{
    private readonly IPayloadSerializer serializer;
    private readonly JobCulture culture = JobCulture.Current;
    private readonly JobLambda job;
    private readonly Func<TIn, object?>?[] readers;

    /// <summary>Those of the sent values whose expression does not have the input.</summary>
    private readonly RepeatedValue?[] repeated;

    /// <summary>The method of the last job. Null before the first.</summary>
    private JobMethod? last;

    /// <param name="lambda">The lambda.</param>
    /// <param name="result">The type of the results.</param>
    /// <param name="inputs">The inputs. Only a collection is read here.</param>
    /// <param name="serializer">Writes the values.</param>
    /// <exception cref="JobCaptureException">
    /// The lambda is not a call of a method that can run on another node.
    /// </exception>
    public JobTemplate(LambdaExpression lambda, Type result, IEnumerable<TIn> inputs, IPayloadSerializer serializer)
    {
        this.serializer = serializer;
        job = new JobLambda(lambda, result, serializer);
        ParameterExpression input = lambda.Parameters[0];
        ExpressionEffects?[] effects = Array.ConvertAll(job.Values, e =>
            e is null ? null : new ExpressionEffects(e, input)
        );
        // An iterator may refill a buffer that the lambda passes to each job. Where only the caller's loop could change
        // a value, all jobs get the first: otherwise their results would depend on timing.
        bool isCollection = MapInputs<TIn>.IsCollection(inputs);
        bool mayChange = !isCollection || effects.Any(static e => e is { MayChangeObjects: true });
        readers = Array.ConvertAll(job.Values, e =>
            e is null ? null : ExpressionValues.Reader<TIn>(e, input, mayChange)
        );
        repeated = new RepeatedValue?[effects.Length];
        for (int position = 0; position < repeated.Length; position++)
        {
            if (job.IsSent(position) && !effects[position]!.UsesInput)
                repeated[position] = new RepeatedValue(position, mayChange, serializer);
        }

        if (isCollection && job.Values[0] == input)
            CheckReceivers(inputs);
    }

    /// <summary>The method. Null if it depends on the receiver.</summary>
    public JobMethod? Method => job.Method;

    /// <summary>Returns the job for the next input.</summary>
    /// <exception cref="JobCaptureException">The first receiver, or a value of all jobs, cannot be sent.</exception>
    public CapturedJob With(TIn input)
    {
        object?[] values = new object?[readers.Length];
        for (int position = 0; position < values.Length; position++)
            values[position] = readers[position]?.Invoke(input);
        JobMethod method;
        try
        {
            last = method = job.MethodFor(values[0]);
        }
        catch (JobCaptureException e) when (last is not null)
        {
            return Failed(last, e);
        }

        CallWriter call = new(method, serializer);
        call.WriteMethod(job.Services);
        for (int position = 0; position < values.Length; position++)
        {
            if (repeated[position]?.Encode(method, values[position]) is { } shared)
                call.Append(shared);
            else if (job.IsSent(position) && TryWrite(call, position, values[position]) is { } failure)
                return Failed(method, failure);
        }

        return new CapturedJob(method, call.End(), job.TokenIn(values))
        {
            Conversion = job.Conversion,
            Culture = culture,
        };
    }

    /// <summary>Call it after the last input.</summary>
    /// <exception cref="JobCaptureException">Jobs have got an outdated value.</exception>
    public void End()
    {
        foreach (RepeatedValue? value in repeated)
            value?.CheckUnchanged();
    }

    /// <summary>Refuses the map before its first job, and not only at the first object that cannot be sent.</summary>
    private void CheckReceivers(IEnumerable<TIn> inputs)
    {
        if (typeof(TIn).IsSealed)
            return;
        foreach (object? receiver in inputs.Cast<object?>().DistinctBy(static i => i?.GetType()))
            job.MethodFor(receiver);
    }

    private static CapturedJob Failed(JobMethod method, Exception failure) =>
        new(method, EncodedCall.Empty, CancellationToken.None) { Failure = failure };

    private static Exception? TryWrite(CallWriter call, int position, object? value)
    {
        try
        {
            call.Write(position, value);
            return null;
        }
        catch (Exception e) when (e is JobCaptureException or LimitReachedException)
        {
            return e;
        }
    }
}
