using System.Text;
using Paxtor.Coordination;

namespace Paxtor.Tests.Conformance;

/// <summary>
/// The base of the tests that every engine must pass. Each sentence of the store's documentation has a test in a
/// derived class. A store with other users can be tested too: all keys have a prefix of this test, and any first
/// revision is accepted.
/// </summary>
public abstract class StoreConformance
{
    /// <summary>
    /// The time to live of every lease that a test leaves behind. A shorter one would change the revision in a later
    /// test, even without keys: the embedded engine writes a checkpoint when half of a lease's time has passed.
    /// </summary>
    protected static readonly TimeSpan Lasting = TimeSpan.FromMinutes(30);

    private static int prefixes;

    private readonly string prefix = $"conformance/{Environment.ProcessId}/{Interlocked.Increment(ref prefixes)}/";

    /// <summary>Starts the engine.</summary>
    protected abstract ValueTask<StoreHarness> StartAsync();

    /// <summary>The engine under test.</summary>
    protected StoreHarness Harness { get; private set; } = null!;

    /// <summary>Its store.</summary>
    private protected ICoordinationStore Store => Harness.Store;

    /// <summary>Runs a test's body on the loop of the store.</summary>
    protected async Task OnLoop(Func<Task> body)
    {
        await using StoreHarness harness = await StartAsync();
        Harness = harness;
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Store.Loop.Post(Run, (body, done));
        if (await Task.WhenAny(done.Task, harness.Failure) == harness.Failure)
            throw await harness.Failure;
        await done.Task;

        static async void Run((Func<Task> Body, TaskCompletionSource Done) test)
        {
            try
            {
                await test.Body();
                test.Done.SetResult();
            }
            catch (Exception e)
            {
                test.Done.SetException(e);
            }
        }
    }

    /// <summary>Returns a key of this test.</summary>
    private protected StoreKey Key(string name) => StoreKey.FromText(prefix + name);

    /// <summary>Returns the range of all keys of this test, or of those that begin with a name.</summary>
    private protected KeyRange Prefix(string name = "") => KeyRange.Prefix(Key(name));

    /// <summary>Returns an unused lease id.</summary>
    private protected LeaseId NewLease() =>
        new(Store.Loop.Random.NextInt64(1, long.MaxValue) ^ (Environment.ProcessId & 0xFFFF));

    /// <summary>Returns the bytes of a text.</summary>
    protected static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>Returns the text of bytes.</summary>
    protected static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    /// <summary>
    /// Returns the name of a key of this test. For a key of another test, which an open range can contain, returns the
    /// whole key.
    /// </summary>
    private protected string NameOf(KeyValue item) =>
        Encoding.UTF8.GetString(item.Key.Span) is var key && key.StartsWith(prefix, StringComparison.Ordinal)
            ? key[prefix.Length..]
            : key;

    /// <summary>Returns the names of the keys of this test, joined.</summary>
    private protected string NamesOf(OperationResult result) => string.Join(' ', result.Items.Select(NameOf));

    /// <summary>Writes a key.</summary>
    /// <returns>The revision.</returns>
    private protected async Task<long> Put(string name, string value = "v", LeaseId lease = default) =>
        (await Store.CommitAsync(Transaction.Of(Operation.Put(Key(name), Bytes(value), lease)))).Revision;

    /// <summary>Deletes a key.</summary>
    /// <returns>The revision.</returns>
    protected async Task<long> Delete(string name) =>
        (await Store.CommitAsync(Transaction.Of(Operation.Delete(Key(name))))).Revision;

    /// <summary>Reads a key.</summary>
    private protected async Task<KeyValue?> Get(string name) => (await Read(Operation.Get(Key(name)))).First;

    /// <summary>Runs one get.</summary>
    private protected async Task<OperationResult> Read(Operation get) =>
        Assert.Single((await Store.CommitAsync(Transaction.Of(get))).Results);

    /// <summary>Returns the present revision.</summary>
    protected async Task<long> Revision() =>
        (await Store.CommitAsync(Transaction.Of(Operation.Get(Key("?"))))).Revision;

    /// <summary>Whether a comparison holds now.</summary>
    private protected async Task<bool> Holds(Compare compare) =>
        (await Store.CommitAsync(new Transaction([compare], [], []))).Succeeded;

    /// <summary>Whether all comparisons hold now.</summary>
    private protected async Task<bool> Holds(params Compare[] compares) =>
        (await Store.CommitAsync(new Transaction(compares, [], []))).Succeeded;

    /// <summary>Begins to watch.</summary>
    private protected WatchRecorder Watch(KeyRange range, long from) => new(Store, new WatchRequest(range, from));

    /// <summary>Checks that a request fails.</summary>
    private protected static async Task<T> Fails<T>(Func<Task> request)
        where T : StoreException => await Assert.ThrowsAsync<T>(request);
}
