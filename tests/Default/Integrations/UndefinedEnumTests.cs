using System.Reflection;
using Microsoft.AspNetCore.Http;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.PostgreSql;
using Paxtor.Transport;

namespace Paxtor.Tests;

/// <summary>An undefined value of an enum that a caller supplies is refused, or means the safest one.</summary>
public sealed class UndefinedEnumTests
{
    private static readonly KeyRange Range = KeyRange.Single(StoreKey.FromText("a"));

    private static readonly Dictionary<Type, Action<int>> Checks = new()
    {
        [typeof(AccessRole)] = static n => Refused(() => ClusterSecret.New().Derive(new PeerAccess((AccessRole)n))),
        [typeof(CompareOperator)] = static n =>
            Refused(Compare.Of(Range, CompareTarget.Version, (CompareOperator)n, 0)),
        [typeof(CompareTarget)] = static n => Refused(Compare.Of(Range, (CompareTarget)n, CompareOperator.Equal, 0)),
        [typeof(LateRun)] = static n => Refused(new ClusterSingletonOptions { WhenMissed = (LateRun)n }.Validate),
        [typeof(NameRestart)] = static n => Refused(new NameOptions { Restart = (NameRestart)n }.Validate),
        [typeof(NoQuorum)] = static n => Refused(new LockOptions { NoQuorum = (NoQuorum)n }.Validate),
        [typeof(OnLost)] = static n =>
        {
            Refused(new LockOptions { OnLost = (OnLost)n }.Validate);
            Refused(new ClusterSingletonOptions { OnLost = (OnLost)n }.Validate);
            Assert.Equal(OnLost.FailFast, new NameOptions { OnLost = (OnLost)n }.OnLost);
        },
        [typeof(Restart)] = static n =>
            Refused((ChildSpec.Of("a", static (_, _) => Task.CompletedTask) with { Restart = (Restart)n }).Validate),
        [typeof(SingletonCompletion)] = static n =>
            Refused(new ClusterSingletonOptions { WhenCompleted = (SingletonCompletion)n }.Validate),
        [typeof(SupervisionStrategy)] = static n =>
            Refused(new SupervisorSpec { Strategy = (SupervisionStrategy)n }.Validate),
    };

    [Fact]
    public void EveryPublicEnum_IsChecked_OrGuardsNothing()
    {
        const string Results =
            "AttachResult ExitKind LockStatus PoolMemberKind ScheduledJobOutcome ScheduledJobTrigger StartAnswerKind "
            + "QueuedJobOutcome";
        const string GuardNothing = "QueuedJobState CrashNoticeDelivery NodeEndKind";
        Type[] all =
        [
            .. Directory
                .GetFiles(AppContext.BaseDirectory, "Paxtor*.dll")
                .Where(static file => !Path.GetFileName(file).Contains("Tests", StringComparison.Ordinal))
                .SelectMany(static file => Assembly.LoadFrom(file).GetExportedTypes())
                .Where(static type => type.IsEnum),
        ];
        Type[] tried = [.. Checks.Keys, typeof(DashboardRole), typeof(DurabilityMode)];
        Assert.Empty(all.Except(tried).Select(static t => t.Name).Except($"{Results} {GuardNothing}".Split(' ')));
        Assert.All(Checks, static check => Assert.All(UndefinedOf(check.Key), check.Value));
    }

    [Fact]
    public async Task EnumsThatNeedANode_AreChecked()
    {
        PaxtorOptions options = new() { Quorum = { PaxtorOptions.SingleQuorum }, Durability = DurabilityMode.Memory };
        await using PaxtorNode node = await PaxtorNode.StartAsync(options.Patient());
        foreach (int number in UndefinedOf(typeof(DashboardRole)))
            Assert.Null(
                new DashboardAccess(new() { RoleOf = _ => (DashboardRole)number }, node, null).RoleOf(
                    new DefaultHttpContext()
                )
            );

        await RefusedAsync("Durability", static () =>
            new() { Quorum = { PaxtorOptions.SingleQuorum }, Durability = (DurabilityMode)9 }
        );
        await RefusedAsync("SSL Mode", static () =>
            new PaxtorOptions().UsePostgreSql($"Host=127.0.0.1;Port={OwnPorts.Take()};Database=a;SSL Mode=9")
        );

        static async Task RefusedAsync(string setting, Func<PaxtorOptions> wrong)
        {
            Exception error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
                PaxtorNode.StartAsync(wrong())
            );
            Assert.Contains(setting, error.Message, StringComparison.Ordinal);
        }
    }

    private static IEnumerable<int> UndefinedOf(Type type) =>
        Enumerable.Range(-1, 10).Where(n => !Enum.IsDefined(type, n));

    private static void Refused(Action use) => Assert.ThrowsAny<ArgumentException>(use);

    private static void Refused(Compare compare) =>
        Assert.NotNull(StoreRequestValidator.Validate(new Transaction([compare], [], []), new StoreLimits()));
}
