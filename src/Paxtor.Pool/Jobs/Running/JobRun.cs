using System.Runtime.Loader;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Output;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Runs a job once. Its arguments are read, its method is called and its result is written on the threads for jobs,
/// under its <see cref="JobContext"/>.
/// </summary>
/// <param name="runner">The member's runner.</param>
/// <param name="request">The job.</param>
/// <param name="method">Its method.</param>
/// <param name="process">Its process.</param>
/// <param name="output">Receives what the job prints.</param>
internal sealed class JobRun(
    JobRunner runner,
    JobRequest request,
    JobMethod method,
    ProcessContext process,
    JobOutput output
)
{
    private AsyncServiceScope? scope;
    private long begun;

    public async ValueTask<JobOutcome> RunAsync()
    {
        try
        {
            Task<Task<ReadOnlyMemory<byte>>> call = new(
                static s => ((JobRun)s!).CallAsync(),
                this,
                CancellationToken.None,
                TaskCreationOptions.DenyChildAttach
            );
            // On this thread if possible. Then a job that does not await has ended when this call returns.
            if (runner.Scheduler.IsJobThread)
                call.RunSynchronously(runner.Scheduler);
            else
                call.Start(runner.Scheduler);
            ReadOnlyMemory<byte> result = await call.Unwrap().ConfigureAwait(false);
            return Ended(JobOutcomeKind.Returned, result, null);
        }
        catch (OperationCanceledException) when (JobRunner.IsExitRequested(process))
        {
            return Ended(JobOutcomeKind.ExitRequested, default, null);
        }
#pragma warning disable CA1031 // It is the job's outcome.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return Ended(JobOutcomeKind.Threw, default, e);
        }
    }

    private JobOutcome Ended(JobOutcomeKind kind, ReadOnlyMemory<byte> result, Exception? error)
    {
        FaultInfo? fault = error is null ? null : runner.FaultOf(error);
        return new JobOutcome(request.Number, kind, process.Self)
        {
            Result = result,
            Fault = fault,
            Exception =
                fault is null || request.Number == 0
                    ? default
                    : ExceptionCodec.Write(error!, fault, runner.PayloadSerializer),
            Reason = kind == JobOutcomeKind.ExitRequested ? JobRunner.ReasonOf(process) : null,
            LackedCulture = request.Culture?.IsImitated == true,
            FreedSlots = request.Ticket!.HasPaused,
            Ran = begun == 0 ? default : process.Time.GetElapsedTime(begun),
        };
    }

    private async Task<ReadOnlyMemory<byte>> CallAsync()
    {
        // Its exit was requested while it waited for a thread.
        if (JobRunner.IsExitRequested(process))
            throw new OperationCanceledException(process.Stopping);
        begun = process.Time.GetTimestamp();
        request.Ending!.Begin(process, method.Name);
        request.Culture?.Enter();
        JobContext.Current = new JobContext(runner, request.Ticket!, process, output, ServicesOfJob);
        // Libraries find types by name, as for [TypeConverter]. Their own load context lacks the master's code.
        using AssemblyLoadContext.ContextualReflectionScope names = method.ShippedContext?.EnterContextualReflection()
            ?? default;
        try
        {
            (object? receiver, object?[] arguments, List<ValueReference>? large) = Read();
            for (int i = 0; i < (large?.Count ?? 0); i++)
                receiver = await FetchAsync(large![i], receiver, arguments).ConfigureAwait(true);
            object? returned = method.Invoke(receiver, arguments);
            object? result = await method.Result.TakeAsync(returned).ConfigureAwait(true);
            return request.Number == 0 ? default : Write(result);
        }
        finally
        {
            if (scope is { } made)
                await made.DisposeAsync().ConfigureAwait(true);
        }
    }

    private ReadOnlyMemory<byte> Write(object? result)
    {
        try
        {
            return method.EncodeResult(result, runner.PayloadSerializer);
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"The job {method} ran, but its result");
        }
        catch (Exception e)
        {
            throw new InvalidOperationException(
                $"The job {method} ran, but its result could not be serialized: {e.Message}",
                e
            );
        }
    }

    /// <summary>Fetches an argument, or the receiver.</summary>
    /// <returns>The receiver.</returns>
    private async ValueTask<object?> FetchAsync(ValueReference reference, object? receiver, object?[] arguments)
    {
        ReceivedValue value;
        try
        {
            value = await runner.Values.TakeAsync(request.Origin, reference, process.Stopping).ConfigureAwait(true);
        }
        catch (Exception e) when (e is PaxtorException or WireFormatException)
        {
            throw new PoolException(
                $"An argument of {method} could not be fetched from {request.Origin}: {e.Message}",
                e
            );
        }

        try
        {
            if (reference.IsReceiver)
                return method.ReadReceiver(value, runner.PayloadSerializer);
            method.ReadArgument(value, runner.PayloadSerializer, arguments);
            return receiver;
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"An argument of {method} ({reference.Length} bytes)");
        }
        finally
        {
            runner.Values.Return(value);
        }
    }

    private (object? Receiver, object?[] Arguments, List<ValueReference>? Large) Read()
    {
        object? receiver =
            method.Receiver == ReceiverKind.Service ? ServicesOfJob().GetRequiredService(method.ReceiverType!) : null;
        object?[] arguments = new object?[method.Parameters.Length];
        JobCallProto call = JobCallProto.Read(request.Call.Span);
        if (call.HasReceiver)
            receiver = method.ReadReceiver(call.Receiver, runner.PayloadSerializer);
        foreach (ReadOnlySpan<byte> part in call.Arguments)
            method.ReadArguments(part, runner.PayloadSerializer, arguments);
        List<ValueReference>? large = call.Fetched.Count == 0 ? null : [.. call.Fetched.Select(ValueReference.Read)];
        ulong[] services = call.Services.Numbers();
        for (int i = 0; i < arguments.Length; i++)
        {
            if (method.Parameters[i].ParameterType == typeof(CancellationToken))
                arguments[i] = process.Stopping;
            else if (services.IndexOf((ulong)i) is >= 0 and var service)
                arguments[i] = ServicesOfJob().GetRequiredService(method.ServiceTypeOf(service, i));
        }

        return (receiver, arguments, large);
    }

    private IServiceProvider ServicesOfJob()
    {
        lock (this)
            return (scope ??= runner.ServicesOfMember.CreateAsyncScope()).ServiceProvider;
    }
}
