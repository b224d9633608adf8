using Paxtor.Processes;

namespace Paxtor;

/// <summary>A snapshot of one child of a <see cref="Supervisor"/>.</summary>
/// <param name="Key">The child's key.</param>
/// <param name="Pid">
/// The child's pid, or null if it was terminated, has completed, exited normally while starting, or awaits a restart.
/// </param>
/// <param name="IsRestarting">Whether the last restart failed and will be retried.</param>
/// <param name="Restart">When the child is restarted.</param>
/// <param name="IsSupervisor">Whether the child is a supervisor.</param>
public sealed record ChildInfo(string Key, Pid? Pid, bool IsRestarting, Restart Restart, bool IsSupervisor)
    : IBuiltInPayload<ChildInfo>
{
    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(ChildInfoProto.KeyField, Key);
        writer.Write(ChildInfoProto.PidField, Pid);
        writer.Write(ChildInfoProto.IsRestartingField, IsRestarting);
        writer.Write(ChildInfoProto.RestartField, Restart);
        writer.Write(ChildInfoProto.IsSupervisorField, IsSupervisor);
    }

    static ChildInfo IBuiltInPayload<ChildInfo>.Read(PayloadReader reader) =>
        new(
            reader.Find(ChildInfoProto.KeyField, ""),
            reader.Find<Pid?>(ChildInfoProto.PidField),
            reader.Find<bool>(ChildInfoProto.IsRestartingField),
            reader.Find<Restart>(ChildInfoProto.RestartField),
            reader.Find<bool>(ChildInfoProto.IsSupervisorField)
        );
}
