using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Processes;
using Wired = Paxtor.Processes.V1;

namespace Paxtor.Tests.Processes.Faults;

/// <summary>An exception arrives as itself as far as possible, and always with its text.</summary>
public sealed class ExceptionChainTests
{
    private static readonly ExceptionChain Chain = new(new JsonPayloadSerializer(), NullLogger.Instance, true);

    internal static Exception Sent(Exception exception) => Chain.Read(Chain.Write(exception), null)!;

    [Fact]
    public void CommonExceptions_KeepTypeMessageAndCode()
    {
        Exception[] all =
        [
            new InvalidOperationException(),
            new InvalidOperationException(""),
            new ArgumentNullException("name"),
            new ArgumentOutOfRangeException("size", 1.5, "too small"),
            new ArgumentOutOfRangeException("day", DayOfWeek.Monday, "closed"),
            new ObjectDisposedException("cart"),
            new OperationCanceledException(new CancellationToken(true)),
            new TaskCanceledException(Task.CompletedTask),
            new HttpRequestException("gone", new SocketException(111), HttpStatusCode.Gone),
            new JsonException("bad", "$.a", 1, 2),
            new FileNotFoundException("none", "a.txt"),
            new TypeInitializationException("Shop.Cart", new FormatException()),
            new AggregateException(),
            new AggregateException("all", new FormatException("a"), new AggregateException(new IOException("b"))),
            new PaxtorConfigurationException("wrong"),
        ];
        foreach (Exception error in all)
        {
            Exception sent = Sent(error);
            Assert.Equal((error.GetType(), error.HResult), (sent.GetType(), sent.HResult));
            Assert.Equal(error.ToString(), sent.ToString());
        }

        Assert.Equal(HttpStatusCode.Gone, ((HttpRequestException)Sent(all[8])).StatusCode);
        Assert.Equal(1.5, ((ArgumentOutOfRangeException)Sent(all[3])).ActualValue);
    }

    [Fact]
    public void ValueThatCannotBeSent_IsLeftOut()
    {
        Holder error = new("kept", Stream.Null)
        {
            Data =
            {
                ["n"] = 7,
                ["stream"] = Stream.Null,
                [3] = "no text",
            },
        };
        Holder sent = Assert.IsType<Holder>(Sent(error));
        Assert.Equal(("kept", null), (sent.Text, sent.Stream));
        Assert.Equal((1, 7), (sent.Data.Count, sent.Data["n"]));
        Assert.Null(Assert.IsType<Holder>(Sent(new Holder(new string('x', ExceptionValue.MaxBytes), null))).Text);
    }

    [Fact]
    public void Data_KeepsNumbersAndTimes_AlsoTheirDefaults()
    {
        object[] values = [0, "", false, 0m, (sbyte)-1, (ushort)1, Guid.Empty, DateOnly.MaxValue, TimeOnly.MinValue];
        IOException error = new();
        for (int i = 0; i < values.Length; i++)
            error.Data[$"{i}"] = values[i];
        Assert.Equal(values, Sent(error).Data.Values.Cast<object>());
    }

    [Fact]
    public void Data_IsTriedOnlyUpToTheLimit_AndItsKeysAreEscapedInTheLog()
    {
        TestLog log = new(LogLevel.Debug);
        IOException error = new();
        for (int i = 0; i < 2 * ExceptionChain.MaxValues; i++)
            error.Data[$"\u001b{i}"] = Stream.Null;
        new ExceptionChain(new JsonPayloadSerializer(), log, true).Write(error);
        Assert.Equal(ExceptionChain.MaxValues, log.Entries.Count);
        Assert.False(log.Has("\u001b"));
    }

    [Fact]
    public void Type_OfAnAssemblyThatTheProgramHasNotUsedYet_IsRestored()
    {
        const string Name = "System.Net.NetworkInformation.PingException";
        byte[] bytes = new Wired.Thrown { Type = Name, Assembly = "System.Net.Ping" }.ToByteArray();
        Assert.Equal(Name, Chain.Read(bytes, null)!.GetType().FullName);
    }

    /// <summary>Never called, so the assembly is referenced but not loaded.</summary>
    internal static bool IsOfPing(Exception error) => error is System.Net.NetworkInformation.PingException;

    [Fact]
    public void Copy_IsNotFinalized()
    {
        Finalizable original = new();
        Send();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.False(Finalizable.HasMetUnsetField);
        GC.KeepAlive(original);

        [MethodImpl(MethodImplOptions.NoInlining)]
        void Send() => Assert.IsType<Finalizable>(Sent(original));
    }

    [Fact]
    public void ExceptionThatCannotBeRestored_HasAStandIn_WithTheRestOfTheChain()
    {
        foreach (Exception error in (Exception[])[new Generic<int>(new IOException("b")), new Measuring(Stream.Null)])
        {
            RemoteFaultException sent = Assert.IsType<RemoteFaultException>(Sent(error));
            Assert.Equal((error.GetType().FullName, error.Message), (sent.TypeName, sent.Message));
            Assert.IsType<IOException>(sent.InnerException);
            Assert.StartsWith($"{sent.TypeName}: {error.Message}", sent.ToString(), StringComparison.Ordinal);
            // An actor may throw it again.
            Assert.Equal(sent.TypeName, FaultInfo.Of(sent).Type);
            Assert.Equal(sent.ToString(), Sent(sent).ToString());
        }
    }

    [Fact]
    public void Chain_BeyondTheLimits_IsCut()
    {
        Exception deep = new IOException();
        for (int i = 0; i < 1000; i++)
            deep = new InvalidOperationException("outer", deep);
        int depth = 0;
        for (Exception at = Sent(deep); at.InnerException is { } inner; at = inner)
            depth++;
        Assert.Equal(SentException.MaxDepth, depth);

        AggregateException wide = new(Enumerable.Range(0, 1000).Select(static i => new IOException($"{i}")));
        Assert.Equal(SentException.MaxCount - 1, Assert.IsType<AggregateException>(Sent(wide)).InnerExceptions.Count);

        string text = new('€', 100_000);
        AggregateException large = new(Enumerable.Range(0, 20).Select(_ => new ArgumentException(text, "name")));
        Assert.InRange(Chain.Write(large).Length, 1, ExceptionChain.MaxBytes);
        Assert.IsType<ArgumentException>(Sent(large).InnerException);
    }

    [Theory]
    [InlineData("System.Text.StringBuilder", "System.Private.CoreLib")]
    [InlineData("System.Exception[]", "System.Private.CoreLib")]
    [InlineData("System.Exception, System.Runtime", "System.Private.CoreLib")]
    [InlineData("", "")]
    [InlineData("Paxtor.PaxtorException", "Paxtor")]
    [InlineData("System.Net.Mail.SmtpException", "System.Net.Mail")]
    [InlineData("System.Net.Mail.SmtpException", "netstandard")]
    public void Type_ThatIsNoLoadedException_IsNeitherMadeNorLoaded(string type, string assembly)
    {
        System.Reflection.Assembly.Load("netstandard");
        byte[] bytes = new Wired.Thrown { Type = type, Assembly = assembly }.ToByteArray();
        Assert.Equal(type, Assert.IsType<RemoteFaultException>(Chain.Read(bytes, null)).TypeName);
        Assert.DoesNotContain(AssemblyLoadContext.Default.Assemblies, static a =>
            a.GetName().Name == "System.Net.Mail"
        );
    }

    [Fact]
    public void Bytes_MatchTheProtoFile_AndMayBeDamaged()
    {
        byte[] bytes = Chain.Write(
            new AggregateException(new ArgumentException("bad", "size") { Data = { ["a"] = 1 } })
        );
        Wired.Thrown inner = Assert.Single(Wired.Thrown.Parser.ParseFrom(bytes).Inner);
        Assert.Equal(("System.ArgumentException", "bad"), (inner.Type, inner.OwnMessage));
        Assert.Equal(("ArgumentException._paramName", "a"), (inner.Fields[0].Name, inner.Data[0].Name));
        Assert.Equal(new ArgumentException().HResult, inner.Hresult);
        for (int i = 0; i < bytes.Length; i++)
        {
            Chain.Read(bytes[..i], null)?.ToString();
            bytes[i] ^= 0x55;
            Chain.Read(bytes, null)?.ToString();
            bytes[i] ^= 0x55;
        }
    }

    [Fact]
    public void ReplyWithoutValues_ShowsTheWholeChain()
    {
        FaultInfo fault = new("Shop.Outer", "outer", "at here", new FaultInfo("Shop.Inner", "inner", "at there"));
        foreach (
            Exception? inner in (Exception?[])[Chain.Defer(fault, [], null), Chain.Defer(fault, [0xff], null), null]
        )
        {
            string text = ExceptionChain.Open(new CallFaultedException(fault, default, inner)).ToString();
            Assert.All(["at here", "Shop.Inner: inner", "at there"], part => Assert.Contains(part, text));
        }
    }

    private sealed class Holder(string text, Stream? stream) : Exception
    {
        public string Text { get; } = text;

        public Stream? Stream { get; } = stream;
    }

    private sealed class Finalizable : Exception
    {
        private readonly Stream stream = Stream.Null;

        ~Finalizable() => HasMetUnsetField |= stream is null;

        public static bool HasMetUnsetField { get; private set; }
    }

    private sealed class Generic<T>(Exception inner) : Exception("a", inner);

    private sealed class Measuring(Stream stream) : Exception(null, new IOException())
    {
        public override string Message => $"{stream.Length} bytes";
    }
}
