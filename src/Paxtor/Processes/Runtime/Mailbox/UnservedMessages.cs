namespace Paxtor.Processes;

/// <summary>Joins, splits and rejects lists of messages that a process has not run, mostly when it ends.</summary>
internal static class UnservedMessages
{
    /// <summary>Joins two lists of messages.</summary>
    public static ProcessMessage? Join(ProcessMessage? first, ProcessMessage? second)
    {
        if (first is null || second is null)
            return first ?? second;
        ProcessMessage last = first;
        while (last.Next is { } next)
            last = next;
        last.Next = second;
        return first;
    }

    /// <summary>
    /// Leaves a one-way message to the next process of a name, while this one finishes a method, which may be waiting
    /// for the sender. Thread-safe.
    /// </summary>
    public static bool TryAdd(ProcessCell cell, OneWayMessage message)
    {
        lock (cell)
        {
            if (!cell.IsFinishing)
                return false;
            int depth = cell.Ending.Unserved?.Depth ?? 0;
            if (depth >= cell.Kind.MaxMailbox)
                return false;
            bool isReserved = cell.Runtime.Budget.TryAdd(cell, message, depth, isSent: false);
            if (!isReserved)
                return false;
            message.Depth = depth + 1;
            cell.Ending.AddUnserved(message);
            return true;
        }
    }

    /// <summary>Takes the messages of one type out of a list, in their order.</summary>
    /// <returns>The other messages.</returns>
    public static ProcessMessage? Take<T>(ProcessMessage? list, List<T> taken, Predicate<T>? which = null)
    {
        ProcessMessage? first = null;
        ProcessMessage? last = null;
        while (list is not null)
        {
            ProcessMessage message = list;
            list = message.Next;
            message.Next = null;
            if (message is T wanted && which?.Invoke(wanted) != false)
                taken.Add(wanted);
            else if (last is null)
                first = last = message;
            else
                last = last.Next = message;
        }

        return first;
    }

    /// <summary>Fails the calls of a list, and reports its one-way messages as lost.</summary>
    public static void Reject(ProcessCell cell, ProcessMessage? list)
    {
        // A node that stops has reported them itself: it may not live to see this turn.
        if (!cell.Runtime.IsAborted)
            Report(cell, list);
        while (list is not null)
        {
            ProcessMessage? next = list.Next;
            list.Next = null;
            cell.Runtime.Budget.Remove(cell, list);
            list.Reject(cell.Pid);
            list = next;
        }
    }

    /// <summary>Reports the one-way messages of one or two lists as lost.</summary>
    public static void Report(ProcessCell cell, ProcessMessage? list, ProcessMessage? more = null)
    {
        if (Count(list) + Count(more) is not (> 0 and int count))
            return;
        string reason =
            cell.Runtime.IsAborted ? "the node stopped before the actor had exited"
            : cell.HasFailedStart ? $"the actor did not start ({cell.ExitReason})"
            : $"the actor has exited ({cell.ExitReason})";
        cell.Runtime.Lost.Report(LostMessages.Describe(cell), reason, count);
    }

    private static int Count(ProcessMessage? list)
    {
        int count = 0;
        for (; list is not null; list = list.Next)
        {
            if (list is OneWayMessage message && LostMessages.Counts(message.Method))
                count++;
        }

        return count;
    }
}
