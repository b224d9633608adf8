using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Sends the one-way messages of a <see cref="MailForwarder"/> to another node. It runs on the scheduler of the actors,
/// because the application's serializer writes the messages that came from this node.
/// </summary>
internal static class MailBatch
{
    /// <returns>The messages that have certainly not left this node, because the other one is gone.</returns>
    public static async ValueTask<List<OneWayMessage>> SendAsync(
        List<OneWayMessage> batch,
        RemoteEndpoint endpoint,
        LostMessages lost,
        string recipient
    )
    {
        for (int i = 0; i < batch.Count; i++)
        {
            try
            {
                await endpoint.ForwardAsync(batch[i]).ConfigureAwait(OwnContext.IsCurrent);
            }
            catch (Exception e) when (e is NodeUnreachableException or ProcessNotFoundException or TimeoutException)
            {
                return batch[i..];
            }
            catch (Exception e) when (e is PaxtorException or OutOfMemoryException or InvalidProgramException)
            {
                lost.Undelivered(batch[i].Method, recipient, e);
            }
        }

        return [];
    }
}
