namespace Paxtor.Bench.SignalR;

/// <summary>
/// Assigns clients to instances and groups, and messages to senders. Successive messages differ in group and instance,
/// since a run of messages to one group would be unusually cheap to deliver.
/// </summary>
internal static class Layout
{
    public const int Instances = 3;
    public const int Clients = 300;
    public const int GroupSize = 10;
    private const int Groups = Clients / GroupSize;

    public static int SenderOf(int message) => message % Clients;

    public static int GroupOf(int client) => client % Groups;

    /// <summary>Each instance has 100 clients, among them three or four members of each group.</summary>
    public static int InstanceOf(int client) => (GroupOf(client) + (client / Groups)) % Instances;
}
