namespace Paxtor.Processes.Contracts;

/// <summary>Keeps this namespace in the assembly, since programs of the first release may import it.</summary>
internal static class FormerNamespace;
