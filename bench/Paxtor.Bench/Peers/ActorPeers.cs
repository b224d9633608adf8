using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Peers;

/// <summary>The program in bench/Actors, which runs Orleans, Proto.Actor and Akka.NET.</summary>
internal sealed class ActorPeers(string program)
{
    /// <inheritdoc cref="PeerProject.BuildAsync"/>
    public static async Task<ActorPeers> BuildAsync()
    {
        PeerProject project = new("bench/Actors", "ActorPeers", "Orleans, Proto.Actor and Akka.NET");
        await project.BuildAsync();
        return new ActorPeers(project.FindProgram());
    }

    public ChildProcess Start(string[] arguments) => ChildProcess.Start(program, arguments);
}
