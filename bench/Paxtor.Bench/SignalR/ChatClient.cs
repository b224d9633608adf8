using System.Buffers.Text;
using System.Net.WebSockets;
using System.Text;
using System.Text.Unicode;

namespace Paxtor.Bench.SignalR;

/// <summary>
/// A client of <see cref="ChatHub"/> that speaks SignalR's JSON protocol over a WebSocket. It shares the processors
/// with the servers, so it does not allocate per message, as <c>HubConnection</c> would.
/// </summary>
/// <remarks>It never pings, so the server applies no timeout to it. Only one send may run at a time.</remarks>
internal sealed class ChatClient(int index) : IDisposable
{
    private const byte Separator = 0x1E;
    private static readonly string Text = new('x', 100);
    private static readonly byte[] PostEnd = Encoding.UTF8.GetBytes($"\"{Text}\"]}}");
    private readonly ClientWebSocket socket = new() { Options = { Proxy = null } };
    private readonly string group = $"\"group-{Layout.GroupOf(index)}\"";
    private readonly byte[] output = new byte[256];
    private volatile int probedInstances;

    /// <summary>Whether the probes of all instances have arrived.</summary>
    public bool IsReached => probedInstances == (1 << Layout.Instances) - 1;

    /// <summary>The current round.</summary>
    public Deliveries? Deliveries { get; set; }

    private static ReadOnlySpan<byte> PostStart => """{"type":1,"target":"Post","arguments":["""u8;

    private static ReadOnlySpan<byte> ProbeStart => """{"type":1,"target":"Probe","arguments":["""u8;

    public async Task ConnectAsync(Uri hub, CancellationToken token)
    {
        await socket.ConnectAsync(hub, token);
        await SendAsync("""{"protocol":"json","version":1}""");
        await SendAsync($$"""{"type":1,"target":"Join","arguments":[{{group}}]}""");
    }

    public ValueTask ProbeAsync() =>
        SendAsync($$"""{"type":1,"target":"Probe","arguments":[{{group}},{{Layout.InstanceOf(index)}}]}""");

    /// <summary>Invokes <see cref="ChatHub.Post"/> without asking for a reply.</summary>
    public ValueTask PostAsync(bool isBroadcast, int number, int slot)
    {
        Utf8.TryWrite(
            output,
            $"{PostStart}{(isBroadcast ? "null" : group)},{number},{slot},\"{Text}\"]}}",
            out int end
        );
        return SendOutputAsync(end);
    }

    /// <summary>Receives until the connection fails or a message is wrong, and throws then.</summary>
    public async Task ReceiveAsync()
    {
        byte[] input = new byte[16 * 1024];
        int length = 0;
        while (true)
        {
            ValueWebSocketReceiveResult result = await socket.ReceiveAsync(input.AsMemory(length), default);
            if (result.MessageType == WebSocketMessageType.Close)
                throw new InvalidDataException($"The server closed the connection of client {index}.");
            Span<byte> rest = input.AsSpan(0, length + result.Count);
            for (int end; (end = rest.IndexOf(Separator)) >= 0; rest = rest[(end + 1)..])
                Handle(rest[..end]);
            rest.CopyTo(input);
            length = rest.Length;
        }
    }

    public void Dispose() => socket.Dispose();

    /// <summary>Reads a number, and skips the character after it.</summary>
    private static long Take(ref ReadOnlySpan<byte> text)
    {
        if (!Utf8Parser.TryParse(text, out long number, out int length))
            throw new InvalidDataException($"A number is missing before {Encoding.UTF8.GetString(text)}.");
        text = text[(length + 1)..];
        return number;
    }

    private void Handle(ReadOnlySpan<byte> message)
    {
        if (message.StartsWith(PostStart) && message.EndsWith(PostEnd))
        {
            message = message[PostStart.Length..];
            Deliveries!.Add(index, (int)Take(ref message), (int)Take(ref message), Take(ref message));
        }
        else if (message.StartsWith(ProbeStart))
        {
            message = message[ProbeStart.Length..];
            probedInstances |= 1 << (int)Take(ref message);
        }
        // What remains is the reply to the handshake, and the server's pings.
        else if (!message.SequenceEqual("{}"u8) && !message.SequenceEqual("""{"type":6}"""u8))
        {
            throw new InvalidDataException($"Client {index} received {Encoding.UTF8.GetString(message)}.");
        }
    }

    private ValueTask SendAsync(string message) => SendOutputAsync(Encoding.UTF8.GetBytes(message, output));

    private ValueTask SendOutputAsync(int length)
    {
        output[length] = Separator;
        return socket.SendAsync(output.AsMemory(0, length + 1), WebSocketMessageType.Text, true, default);
    }
}
