namespace Paxtor.Cli.Commands;

/// <summary>
/// Prints a line for each step of a change of the voters, and when the next step waits for something else.
/// </summary>
/// <param name="output">Where the lines go.</param>
internal sealed class QuorumSteps(TextWriter output)
{
    private QuorumStatus? first;
    private QuorumStatus? last;
    private string said = "";

    /// <summary>Prints what has changed since the last call.</summary>
    /// <param name="status">The members. Null while there is no quorum.</param>
    public void Report(QuorumStatus? status)
    {
        if (status is null)
        {
            Say("No quorum; the change will resume when there is one.");
            return;
        }

        if (last is not null)
        {
            foreach (QuorumMemberStatus member in status.Members)
            {
                QuorumMemberStatus? before = last.Members.FirstOrDefault(m => m.Id == member.Id);
                if (before is null)
                    output.WriteLine($"{member.Name} is receiving a copy of the data.");
                if (member.IsVoter && before is not { IsVoter: true })
                    output.WriteLine($"{member.Name} is now a voter.");
                if (member.IsLeader && before is not { IsLeader: true })
                    output.WriteLine($"{member.Name} is now the leader.");
            }

            foreach (QuorumMemberStatus gone in last.Members.Where(m => !status.Members.Any(n => n.Id == m.Id)))
            {
                string lost = status.Members.Any(m => m.Name == gone.Name) ? ", with its old data directory," : "";
                output.WriteLine($"{gone.Name}{lost} is no longer a {(gone.IsVoter ? "voter" : "learner")}.");
            }
        }

        first ??= status;
        last = status;
        if (status is { IsReached: false, WaitsFor: not null })
            Say(QuorumCommand.Waiting(status));
    }

    /// <summary>Says what to set on the voters that the change removes; null if it removes none.</summary>
    public string? AdviseRemoved()
    {
        if (first is null || last is null)
            return null;
        string[] removed = [.. first.Members.Where(static m => m.IsVoter).Select(static m => m.Name).Except(last.Goal)];
        if (removed.Length == 0)
            return null;
        IEnumerable<string> voters = last.Goal.Select(name =>
            last.Members.Concat(last.Willing).LastOrDefault(m => m.Name == name) is { } node ? Setting(node) : name
        );
        return $"""
            Before restarting {string.Join(", ", removed)}, apply these settings there.
            With their old settings and empty data directories, former voters can bootstrap a second cluster.
              Paxtor:Found=false (PAXTOR_FOUND=false)
              Paxtor:Quorum={string.Join(',', voters)} (PAXTOR_QUORUM)
            A node that keeps its data directory also needs Paxtor:Listen (--listen).
            """;
    }

    /// <summary>Returns the entry of a voter in <see cref="PaxtorOptions.Quorum"/>.</summary>
    private static string Setting(QuorumMemberStatus voter)
    {
        string plain = voter.Name[..(voter.Name.IndexOf('@', StringComparison.Ordinal) + 1)] + voter.Endpoint;
        return plain.StartsWith(voter.Name + ":", StringComparison.Ordinal) ? plain : $"{voter.Name}={voter.Endpoint}";
    }

    private void Say(string line)
    {
        if (line == said)
            return;
        said = line;
        output.WriteLine(line);
    }
}
