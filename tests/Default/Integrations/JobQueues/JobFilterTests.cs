using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues.Tests;

/// <summary>What runs around a handler: filters, decorators and the log's scope.</summary>
public sealed class JobFilterTests : QueueCluster
{
    private readonly ConcurrentQueue<string> steps = [];
    private readonly Channel<QueuedJobOutcome?> outcomes = Channel.CreateUnbounded<QueuedJobOutcome?>();

    [Fact]
    public async Task Filters_RunInOrderAndInTheJobsScope_BeforeTheHandlerIsBuilt()
    {
        await StartAsync(add: services =>
        {
            services.AddScoped<CurrentTenant>();
            services.AddScoped(s =>
            {
                steps.Enqueue($"handler for {s.GetRequiredService<CurrentTenant>().Name}");
                return new Handler(this, s.GetRequiredService<PaxtorNode>());
            });
            AddFilter(services, async context =>
            {
                await Task.Yield();
                context.Services.GetRequiredService<CurrentTenant>().Name = PaxtorRequestContext.Get("tenant");
                steps.Enqueue($"outer {context.Job}");
                await context.InvokeAsync();
            });
            AddFilter(services, context =>
            {
                steps.Enqueue($"inner {context.Attempt.Id} {context.Outcome is null}");
                return context.InvokeAsync();
            });
        });
        PaxtorRequestContext.Set("tenant", "acme");
        await AddAsync("a");

        await NextAsync();
        Assert.Equal(["outer Work { Text = a }", "inner a True", "handler for acme"], steps);
    }

    [Fact]
    public async Task Filter_SeesWhatBecomesOfTheJob()
    {
        await StartAsync(configure: static o => (o.MaxRetries, o.RunTimeout) = (2, 100 * Hour), add: AddObserver);
        await AddAsync("a");
        (await NextAsync()).End.SetException(new PostponeJobException(Hour));
        await ExpectAsync(QueuedJobOutcome.Postponed, QueuedJobState.Scheduled);

        (await NextAsync()).Throw("Not yet.");
        await ExpectAsync(QueuedJobOutcome.Retrying, QueuedJobState.Scheduled);

        Run slow = await NextAsync();
        Assert.False(slow.Attempt.IsLast);
        await Cluster.AdvanceAsync(101 * Hour);
        await slow.CancelledAsync();
        slow.Return();
        await ExpectAsync(QueuedJobOutcome.Retrying, QueuedJobState.Scheduled);

        Run last = await NextAsync();
        Assert.True(last.Attempt.IsLast);
        last.Throw("Never.");
        await ExpectAsync(QueuedJobOutcome.Failed, QueuedJobState.Failed);

        (await NextAsync()).End.SetException(new FailJobException("Hopeless."));
        await ExpectAsync(QueuedJobOutcome.Failed, QueuedJobState.Failed);

        Run cancelled = await NextAsync();
        await Queues.CancelAsync(Name, "a");
        await cancelled.CancelledAsync();
        cancelled.Return();
        await ExpectAsync(QueuedJobOutcome.Cancelled, QueuedJobState.Failed);

        (await NextAsync()).Return();
        await ExpectAsync(QueuedJobOutcome.Completed, QueuedJobState.Completed);

        async Task ExpectAsync(QueuedJobOutcome outcome, QueuedJobState state)
        {
            Assert.Equal(outcome, await outcomes.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit));
            await UntilAsync("a", state);
            await Queues.RetryAsync(Name, "a");
        }
    }

    [Fact]
    public async Task Filter_ThatThrows_DecidesTheAttempt_WithoutTheHandler()
    {
        await StartAsync(add: services =>
        {
            AddObserver(services);
            AddFilter(services, static _ => throw new FailJobException("The job has no tenant."));
            services.AddScoped<Handler>(static _ => throw new InvalidOperationException("The handler was built."));
        });
        await AddAsync("a");

        Assert.Contains("The job has no tenant.", (await UntilAsync("a", QueuedJobState.Failed)).Error);
        Assert.Equal(QueuedJobOutcome.Failed, await outcomes.Reader.ReadAsync());
    }

    [Fact]
    public async Task Decorator_OfTheQueuesRegistration_Runs_AndASingletonHandlerIsNotDisposed()
    {
        await StartAsync(add: services => Decorate(services.AddSingleton<Handler>()));
        await AddAsync("a");
        Run run = await NextAsync();
        run.Return();
        await UntilAsync("a", QueuedJobState.Completed);

        Assert.Equal(["decorator"], steps);
        Assert.False(run.IsDisposed);
        Assert.False(Log.Has(Name), Log.ToString());
    }

    [Fact]
    public async Task HandlerThatTakesTheInterface_GetsOnlyWhatTheApplicationRegisters()
    {
        await StartAsync(add: services =>
        {
            services.AddJobQueue<int, FanOut>($"{Name}.numbers");
            services.AddSingleton(steps).AddScoped<IJobHandler<int>, Part>();
        });
        await Client.GetJobQueue<int>($"{Name}.numbers").EnqueueAsync(7);

        await Wait.UntilAsync(() => !steps.IsEmpty);
        Assert.Equal(["1 part"], steps);
    }

    [Fact]
    public async Task InterfaceAsTheHandler_RunsWhatIsRegistered()
    {
        await StartAsync(
            configure: static o => o.Workers = 0,
            add: services =>
            {
                services.AddJobQueue<Work, IJobHandler<Work>>($"{Name}.other");
                Decorate(services.AddScoped<IJobHandler<Work>, Handler>());
            }
        );
        await Client.GetJobQueue<Work>($"{Name}.other").EnqueueAsync(new("a"));

        await NextAsync("a");
        Assert.Equal(["decorator"], steps);
    }

    [Fact]
    public async Task InterfaceAsTheHandler_WithoutARegistration_StopsTheStart()
    {
        IHost host = Build("a", add: static services => services.AddJobQueue<int, IJobHandler<int>>("numbers"));
        PaxtorConfigurationException e = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            host.StartAsync()
        );
        Assert.Contains("'numbers'", e.Message);
    }

    [Fact]
    public async Task HandlersLogLines_CarryQueueIdAndAttempt()
    {
        using ScopeProvider provider = new();
        await StartAsync(add: services =>
        {
            services.RemoveAll<ILoggerFactory>().AddLogging(logging => logging.AddProvider(provider));
            AddFilter(services, context =>
            {
                provider.Scopes!.ForEachScope(AddValues, 0);
                return context.InvokeAsync();
            });
        });
        await AddAsync("a");

        await NextAsync();
        Assert.Equal([$"JobQueue={Name}", "JobId=a", "JobAttempt=1"], steps.Where(static s => s.StartsWith('J')));

        void AddValues(object? scope, int state)
        {
            foreach ((string key, object? value) in (IEnumerable<KeyValuePair<string, object?>>)scope!)
                steps.Enqueue($"{key}={value}");
        }
    }

    private static void AddFilter(IServiceCollection services, Func<QueuedJobContext, ValueTask> invoke) =>
        services.AddScoped<IQueuedJobFilter>(_ => new Filter(invoke));

    private void AddObserver(IServiceCollection services) => AddFilter(services, async context =>
        {
            try
            {
                await context.InvokeAsync();
            }
            finally
            {
                outcomes.Writer.TryWrite(context.Outcome);
            }
        });

    /// <summary>Replaces the last registration, as libraries for decorators do.</summary>
    private void Decorate(IServiceCollection services)
    {
        ServiceDescriptor inner = services.Last(static s => s.ServiceType == typeof(IJobHandler<Work>));
        services[services.IndexOf(inner)] = ServiceDescriptor.Scoped<IJobHandler<Work>>(s => new Decorator(
            (IJobHandler<Work>)ActivatorUtilities.CreateInstance(s, inner.ImplementationType!),
            steps
        ));
    }

    private sealed class CurrentTenant
    {
        public string? Name { get; set; }
    }

    private sealed class Filter(Func<QueuedJobContext, ValueTask> invoke) : IQueuedJobFilter
    {
        public ValueTask InvokeAsync(QueuedJobContext context) => invoke(context);
    }

    private sealed class Decorator(IJobHandler<Work> inner, ConcurrentQueue<string> steps) : IJobHandler<Work>
    {
        public Task RunAsync(Work job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            steps.Enqueue("decorator");
            return inner.RunAsync(job, attempt, cancellationToken);
        }
    }

    private sealed class FanOut(IEnumerable<IJobHandler<int>> parts, ConcurrentQueue<string> steps) : IJobHandler<int>
    {
        public Task RunAsync(int job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            steps.Enqueue($"{parts.Count()} part");
            return Task.CompletedTask;
        }
    }

    private sealed class Part : IJobHandler<int>
    {
        public Task RunAsync(int job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class ScopeProvider : ILoggerProvider, ISupportExternalScope
    {
        public IExternalScopeProvider? Scopes { get; private set; }

        public ILogger CreateLogger(string categoryName) => new TestLog();

        public void SetScopeProvider(IExternalScopeProvider scopeProvider) => Scopes = scopeProvider;

        public void Dispose() { }
    }
}
