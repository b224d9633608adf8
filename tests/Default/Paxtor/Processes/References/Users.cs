using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Tests.Processes.References;

[ProcessContract]
public interface IFollower
{
    Task<string> WhoAsync();

    Task<IFollower> SelfAsync();
}

[ProcessContract]
public interface IUser : IFollower
{
    [CallTimeout("10m")]
    Task FollowAsync(IUser other);

    Task<Circle> AddAsync(IFollower follower);

    IAsyncEnumerable<IFollower> ListAsync();

    Task<string[]> AskAllAsync();
}

public sealed record Circle(
    ImmutableHashSet<IFollower> All,
    ImmutableDictionary<IFollower, IFollower?> Before,
    IFollower? Last
);

[Process("user")]
public sealed class User([StartArgument] string name, DurableState<Circle> state, ProcessContext context) : IUser
{
    public Task<string> WhoAsync() => Task.FromResult($"user {name}");

    public Task<IFollower> SelfAsync() => Task.FromResult(context.SelfAs<IFollower>());

    public Task FollowAsync(IUser other) => other.AddAsync(context.SelfAs<IUser>());

    public async Task<Circle> AddAsync(IFollower follower)
    {
        Circle old = state.Value ?? new([], [], null);
        await state.SaveAsync(new(old.All.Add(follower), old.Before.SetItem(follower, old.Last), follower));
        return state.Value!;
    }

    public IAsyncEnumerable<IFollower> ListAsync() => state.Value!.All.ToAsyncEnumerable();

    public async Task<string[]> AskAllAsync() =>
        [.. (await Task.WhenAll(state.Value!.All.Select(static f => f.WhoAsync()))).Order(StringComparer.Ordinal)];
}

[Process("bot")]
public sealed class Bot(ProcessContext context, [StartArgument] string name, [StartArgument] IUser? owner = null)
    : IFollower
{
    private readonly IFollower self = context.SelfAs<IFollower>();

    public async Task<string> WhoAsync() => owner is null ? $"bot {name}" : $"bot {name} of {await owner.WhoAsync()}";

    public Task<IFollower> SelfAsync() => Task.FromResult(name == "wrong" ? context.SelfAs<IUser>() : self);
}

public sealed class FakeFollower : IFollower
{
    public Task<string> WhoAsync() => Task.FromResult("fake");

    public Task<IFollower> SelfAsync() => throw new NotSupportedException();
}

public sealed class FakeConverter : JsonConverter<IFollower>
{
    public override IFollower Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new FakeFollower();

    public override void Write(Utf8JsonWriter writer, IFollower value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(1);
}

[ProcessContract]
[JsonDerivedType(typeof(Square), "square")]
public interface IShape;

public sealed record Square(int Side) : IShape;

[ProcessContract]
public interface IUnusable
{
#pragma warning disable PAX008 // That is what is tested.
    Task TakeAsync(Stream data);
#pragma warning restore PAX008
}

[JsonSerializable(typeof(Circle))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class CircleJson : JsonSerializerContext;
