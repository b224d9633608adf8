namespace Paxtor.Processes;

/// <summary>The common properties of the processes of one class.</summary>
internal sealed class ProcessKind
{
    /// <summary>The kind of processes that are delegates.</summary>
    public static readonly ProcessKind Delegate = OfWork("delegate");

    private ProcessKind(string name) => Name = name;

    /// <summary>Makes the kind of processes that are one piece of work each.</summary>
    /// <param name="name">The name, for logs.</param>
    public static ProcessKind OfWork(string name) => new(name) { IsBody = true, MaxMailbox = int.MaxValue };

    /// <param name="declaration">The declaration of the class.</param>
    public ProcessKind(ProcessDeclaration declaration)
    {
        Type type = declaration.Type;
        Declaration = declaration;
        Name = declaration.Name;
        IsBody = typeof(IProcessBody).IsAssignableFrom(type);
        MaxMailbox = declaration.Info.MaxMailbox;
        ExitOnFault = declaration.Info.ExitOnFault;
        HandlesExits = typeof(IExitHandler).IsAssignableFrom(type) && !IsBody;
        HandlesDowns = typeof(IDownHandler).IsAssignableFrom(type) && !IsBody;
        HasEnd =
            typeof(IProcessStop).IsAssignableFrom(type)
            || typeof(IAsyncDisposable).IsAssignableFrom(type)
            || typeof(IDisposable).IsAssignableFrom(type);
        IsReentrant = type.IsDefined(typeof(ReentrantAttribute), inherit: true) && !IsBody;
        HasStart = typeof(IProcessStart).IsAssignableFrom(type);
        FullyInterleaved = declaration.Info.FullyInterleaved && !IsBody;
        Interleaves =
            FullyInterleaved
            || IsReentrant
            || declaration.Methods.Values.Any(static m => m.IsReentrant || m.Interleaves);
        Factory = new ProcessFactory(declaration.Info);
    }

    /// <summary>The name, for logs.</summary>
    public string Name { get; }

    /// <summary>The declaration of the class. Null for a delegate.</summary>
    public ProcessDeclaration? Declaration { get; }

    /// <summary>Whether the process is one piece of work and handles no messages.</summary>
    public bool IsBody { get; private init; }

    public int MaxMailbox { get; private init; }

    public bool ExitOnFault { get; }

    /// <summary>Whether the exception of a call or stream ends the process.</summary>
    /// <param name="error">The exception.</param>
    /// <param name="isAbandoned">Whether the caller has cancelled the handler's token.</param>
    public bool ExitsOn(Exception error, bool isAbandoned = false) =>
        ExitOnFault && !CallFilters.IsRejection(error) && !(isAbandoned && IsCancellation(error));

    private static bool IsCancellation(Exception error) =>
        error is OperationCanceledException || (error.InnerException is { } inner && IsCancellation(inner));

    public bool FullyInterleaved { get; }

    public bool HasStart { get; }

    /// <summary>Whether the class has a <see cref="ReentrantAttribute"/>.</summary>
    public bool IsReentrant { get; }

    /// <summary>Whether its processes have an <see cref="Interleaver"/>.</summary>
    public bool Interleaves { get; }

    public bool HandlesExits { get; }

    public bool HandlesDowns { get; }

    /// <summary>Whether the objects have code that runs when the process ends.</summary>
    public bool HasEnd { get; }

    /// <summary>Makes the objects. Null for a delegate.</summary>
    public ProcessFactory? Factory { get; }
}
