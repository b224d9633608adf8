namespace Paxtor.Quorum.Wire;

/// <summary>
/// A committed command needs a later version. If this voter ignored it, its state would differ from that of the others.
/// So the voter must end. When it is started with the later version, it continues.
/// </summary>
/// <param name="what">The unknown part of the command.</param>
internal sealed class UnsupportedCommandException(string what)
    : InvalidOperationException(
        $"The log contains a command that this version cannot apply ({what}). Start this node with the version that "
            + "the other voters run."
    );
