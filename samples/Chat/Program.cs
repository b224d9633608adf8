using System.Net.ServerSentEvents;
using Paxtor;

// A chat in which each room is a topic, so its users can be connected to any instance. In three terminals:
//
//   dotnet run --project samples/Chat --launch-profile chat1        (and chat2, chat3)
//
// Open http://localhost:5111 and http://localhost:5112, then kill chat3: both pages keep receiving.
// Without a profile, a single instance listens at http://localhost:5110.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.WebHost.ConfigureKestrel(kestrel => kestrel.Limits.MaxRequestBodySize = 8192);
builder.AddPaxtor();
builder.Services.AddPaxtorTopic<ChatLine>("chat.v1");
WebApplication app = builder.Build();

app.UseFileServer();
app.MapGet("/lines", async (string room, INames names, CancellationToken aborted) =>
{
    if (!Fits(room, 30))
        return Results.BadRequest();
    var messages = await names.GetTopic<ChatLine>(room).SubscribeAsync(aborted);
    return Results.ServerSentEvents(messages.Select(ToEvent).Prepend(new(null, "joined")));
});
app.MapPost("/lines", async (string room, ChatLine line, INames names, CancellationToken aborted) =>
{
    if (!Fits(room, 30) || !Fits(line.User, 30) || !Fits(line.Text, 500))
        return Results.Text("Use 1 to 30 characters for a name, and 1 to 500 for a message.", statusCode: 400);
    try
    {
        await names.GetTopic<ChatLine>(room).PublishAsync(line, aborted);
        return Results.NoContent();
    }
    catch (Exception e) when (e is PaxtorException or TimeoutException)
    {
        app.Logger.LogWarning(e, "A message may not have been published");
        return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
    }
});
await app.RunAsync();

static SseItem<ChatLine?> ToEvent(PaxtorTopicMessage<ChatLine> message) =>
    message.IsGap ? new(null, "gap") : new(message.Value);

static bool Fits(string? text, int limit) => !string.IsNullOrWhiteSpace(text) && text.Length <= limit;

internal sealed record ChatLine(string User, string Text);
