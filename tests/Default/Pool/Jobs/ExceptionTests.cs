using System.Diagnostics;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Jobs;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>The exception of a job comes back as itself, if the caller's program has its type.</summary>
public sealed class ExceptionTests
{
    private static readonly JsonPayloadSerializer Json = new();

    [Fact]
    public async Task Exception_ComesBackWithItsOwnProperties()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobFaultedException error = await Assert.ThrowsAsync<JobFaultedException>(() =>
            network.Pool.RunAsync(() => OverQuota.Throw("ada", 3))
        );
        OverQuota inner = Assert.IsType<OverQuota>(error.InnerException);
        Assert.Equal(("ada is over 3", "ada", 3), (inner.Message, inner.User, inner.Limit));
        Assert.Equal(["a", "b"], inner.Files);
        Assert.Equal(-2147024784, inner.HResult);
        FileNotFoundException missing = Assert.IsType<FileNotFoundException>(inner.InnerException);
        Assert.Equal(("none", "a.txt"), (missing.Message, missing.FileName));
        // The stack of the worker, with file and line.
        Assert.Contains("ExceptionTests.cs:line ", inner.StackTrace, StringComparison.Ordinal);
        Assert.Contains("ExceptionTests.cs:line ", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Exception_WhoseMessageIsMadeFromItsProperties_KeepsIt()
    {
        ArgumentException made = Assert.IsType<ArgumentException>(Sent(new ArgumentException("bad", "size")));
        Assert.Equal(("bad (Parameter 'size')", "size"), (made.Message, made.ParamName));
    }

    [Fact]
    public void Exception_WithAValueThatCannotBeSent_ComesAsAFaultOnly()
    {
        Assert.NotNull(Sent(new Holder(null)));
        Assert.Null(Sent(new Holder(Stream.Null)));
        Assert.Null(Sent(new InvalidOperationException("outer", new Holder(Stream.Null))));
        Assert.Null(Sent(new InvalidDataException(new string('x', 1_000_000))));
    }

    [Theory]
    [InlineData("System.Diagnostics.ProcessStartInfo", "System.Diagnostics.Process")]
    [InlineData("System.Exception[]", "System.Private.CoreLib")]
    [InlineData("No.Such.Exception", "System.Private.CoreLib")]
    [InlineData("System.Exception", "No.Such.Assembly")]
    public void Type_ThatIsNoExceptionOfTheProgram_IsNotMade(string type, string assembly)
    {
        _ = new ProcessStartInfo();
        Assert.Null(Read(type, assembly));
        Assert.NotNull(Read("System.TimeoutException", "System.Private.CoreLib"));
    }

    [Fact]
    public void Bytes_ThatAreCutOrChanged_AreNoError()
    {
        OverQuota exception = new("ada", 3, new FileNotFoundException("none", "a.txt"));
        FaultInfo fault = FaultInfo.Of(exception);
        byte[] bytes = ExceptionCodec.Write(exception, fault, Json).ToArray();
        for (int i = 0; i < bytes.Length; i++)
        {
            ExceptionCodec.Read(bytes.AsMemory(0, i), fault, typeof(OverQuota).Assembly, Json);
            bytes[i] ^= 0xff;
            ExceptionCodec.Read(bytes, fault, typeof(OverQuota).Assembly, Json);
            bytes[i] ^= 0xff;
        }

        Assert.IsType<OverQuota>(ExceptionCodec.Read(bytes, fault, typeof(OverQuota).Assembly, Json));
    }

    private static Exception? Read(string type, string assembly)
    {
        ProtoWriter writer = new();
        PayloadWriter payload = new(writer, Json);
        payload.Write(1, assembly);
        payload.Write(5, "");
        return ExceptionCodec.Read(writer.Written.ToArray(), new(type, ""), typeof(OverQuota).Assembly, Json);
    }

    private static Exception? Sent(Exception exception)
    {
        FaultInfo fault = FaultInfo.Of(exception);
        return ExceptionCodec.Read(
            ExceptionCodec.Write(exception, fault, Json),
            fault,
            typeof(OverQuota).Assembly,
            Json
        );
    }
}

/// <summary>An exception whose constructor does not take its message.</summary>
public sealed class OverQuota(string user, int limit, Exception? inner = null)
    : Exception($"{user} is over {limit}", inner)
{
    public string User { get; } = user;

    public int Limit { get; private set; } = limit;

    public IReadOnlyList<string> Files { get; } = ["a", "b"];

    public static void Throw(string user, int limit) =>
        throw new OverQuota(user, limit, new FileNotFoundException("none", "a.txt")) { HResult = -2147024784 };
}

/// <summary>An exception with a value that has no meaning elsewhere.</summary>
public sealed class Holder(Stream? stream) : Exception
{
    public Stream? Stream { get; } = stream;
}
