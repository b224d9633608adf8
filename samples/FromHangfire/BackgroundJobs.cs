using System.Linq.Expressions;
using Paxtor;
using Paxtor.JobQueues;

namespace FromHangfire;

/// <summary>Enqueues method calls as Hangfire's client does. Each method returns the job's id.</summary>
public static class BackgroundJobs
{
    public static Task<string> EnqueueAsync<TService>(
        this IJobQueue<MethodCall> queue,
        Expression<Action<TService>> call,
        Schedule? schedule = null
    ) => AddAsync(queue, call, schedule);

    public static Task<string> EnqueueAsync<TService>(
        this IJobQueue<MethodCall> queue,
        Expression<Func<TService, Task>> call,
        Schedule? schedule = null
    ) => AddAsync(queue, call, schedule);

    public static Task<string> EnqueueAsync(
        this IJobQueue<MethodCall> queue,
        Expression<Action> call,
        Schedule? schedule = null
    ) => AddAsync(queue, call, schedule);

    public static Task<string> EnqueueAsync(
        this IJobQueue<MethodCall> queue,
        Expression<Func<Task>> call,
        Schedule? schedule = null
    ) => AddAsync(queue, call, schedule);

    /// <summary>The id begins with the method's name, which lists and logs then show.</summary>
    private static async Task<string> AddAsync(IJobQueue<MethodCall> queue, LambdaExpression call, Schedule? schedule)
    {
        MethodCall job = MethodCall.Read(call);
        string id = $"{((MethodCallExpression)call.Body).Method.Name}-{Guid.CreateVersion7():N}";
        return (await queue.EnqueueAsync(job, new EnqueueOptions { Id = id, Schedule = schedule })).Id;
    }
}
