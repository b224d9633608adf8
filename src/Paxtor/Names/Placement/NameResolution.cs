using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The resolution of one name, with the lookups that wait for it.</summary>
internal sealed class NameResolution
{
    public NameResolution(NameLookup first)
    {
        First = first;
        if (first.Unreachable is not null)
            Tried.Add(first.NotPid.Node);
    }

    public NameLookup First { get; }

    public List<NameLookup> Lookups { get; } = [];

    /// <summary>The nodes that were asked without success, or cannot be reached.</summary>
    public List<string> Tried { get; } = [];

    /// <summary>The nodes whose last reply was that they take no new names.</summary>
    public HashSet<string>? Refusers { get; set; }

    /// <summary>Whether the placement rule has rejected all nodes that take new names.</summary>
    public bool RuleInsists { get; set; }

    /// <summary>The method for which a node is being chosen: that of the oldest lookup.</summary>
    public ContractMethod? Method { get; set; }

    /// <summary>The version of the state, and the reply of the last node for which it was too new.</summary>
    public (int Version, string Problem) State { get; set; } = (0, "");

    /// <summary>The last node that was chosen among the capable ones.</summary>
    public string? Chosen { get; set; }

    /// <summary>Ends the pause while the last process finishes its methods.</summary>
    public LoopAutoResetEvent? Joined { get; set; }

    public int Polls { get; set; }

    /// <summary>The node to ask next.</summary>
    public string? Prefer { get; set; }

    /// <summary>The node that has the name, as another node has said last; null when it is not known.</summary>
    public Member? Owner { get; set; }

    /// <summary>The lookup that has got a reserved process, until the process of the name is found.</summary>
    public NameLookup? Early { get; set; }

    /// <summary>The error that has failed all lookups. The caller of an early call gets it later.</summary>
    public PaxtorException? Failure { get; private set; }

    /// <summary>Whether a lookup still waits.</summary>
    public bool IsWanted
    {
        get
        {
            Lookups.RemoveAll(static a => !a.IsWaiting);
            return Lookups.Count > 0;
        }
    }

    /// <summary>Lets the first caller send its call, while the name is claimed for a reserved process.</summary>
    public void OnReserved(Pid pid)
    {
        if (First.TryAnswerEarly(pid, this))
            Early = First;
    }

    /// <summary>Fails the lookups for one method, each with a copy of the error.</summary>
    public void Fail(ContractMethod? method, PaxtorException error)
    {
        foreach (NameLookup lookup in Lookups.Where(l => l.Method == method))
            lookup.TrySetException(error.Copy());
        Lookups.RemoveAll(l => l.Method == method);
    }

    /// <summary>Fails all lookups, each with a copy of the error.</summary>
    public void Fail(PaxtorException error)
    {
        Failure = error;
        foreach (NameLookup lookup in Lookups)
            lookup.TrySetException(error.Copy());
        Lookups.Clear();
    }

    public void SetProblem(Exception problem)
    {
        foreach (NameLookup lookup in Lookups)
            lookup.SetProblem(problem);
    }
}
