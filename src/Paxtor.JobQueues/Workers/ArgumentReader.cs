using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Processes;
using Paxtor.Serialization;

namespace Paxtor.JobQueues;

/// <summary>Deserializes a queue's job arguments, and reports data that their type drops. Thread-safe.</summary>
internal sealed class ArgumentReader<TJob>(PaxtorNode node, string queue, ILogger log)
{
    /// <summary>Bounds <see cref="reported"/>, since the names of stored members can be data.</summary>
    private const int MaxReported = 100;
    private const int MaxNameChars = 200;

    private readonly ConcurrentDictionary<string, bool> reported = new(StringComparer.Ordinal);

    /// <exception cref="ContractException">The bytes are not those of a <typeparamref name="TJob"/>.</exception>
    public TJob Read(byte[] arguments)
    {
        using SerializingNode current = new(node.Runtime?.Processes);
        try
        {
            return Deserialize(arguments) ?? throw new InvalidDataException("They are null.");
        }
        catch (Exception e)
        {
            throw new ContractException(
                $"The job's arguments cannot be read as {typeof(TJob).Name}. Unless a deployment is still under way, "
                    + $"make that type compatible with them. {e.Message}",
                e
            );
        }
    }

    private TJob? Deserialize(byte[] arguments)
    {
        JsonStateReader? json = node.JsonReader;
        if (json is null)
            return node.Serializer.Deserialize<TJob>(arguments);
        UnreadMembers unread = new();
        TJob? job = json.ReadStrictly<TJob>(arguments, unread);
        if (unread.Rests.Count > 0 || unread.SkippedNames.Count > 0)
            Report(unread);
        return job;
    }

    /// <summary>Logs only names, since the values may be private.</summary>
    private void Report(UnreadMembers unread)
    {
        List<string> names = [];
        foreach (string name in unread.Names)
        {
            string shown = name.Length <= MaxNameChars ? name : name[..MaxNameChars];
            if (!reported.ContainsKey(shown) && reported.Count < MaxReported && reported.TryAdd(shown, true))
                names.Add(shown);
        }

        if (names.Count > 0)
            QueueLog.UnreadArguments(log, queue, string.Join(", ", names));
    }
}
