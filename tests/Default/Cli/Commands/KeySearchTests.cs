using Paxtor.Cli.Commands;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>Commands find the key that was meant, or name the similar one.</summary>
public sealed class KeySearchTests : IAsyncLifetime
{
    private const string Id = "00112233-4455-6677-8899-aabbccddeeff";

    private SingleNode cluster = null!;

    public async ValueTask InitializeAsync() => cluster = await SingleNode.StartAsync();

    public async ValueTask DisposeAsync() => await cluster.DisposeAsync();

    [Fact]
    public async Task Words_GetTheTypeOfTheOtherKeysOfTheirClass()
    {
        (string Words, string Other, string Meant)[] cases =
        [
            ("int|42", "7", "42"),
            ("space| 42 ", "7", "42"),
            ($"guid|{Id.ToUpperInvariant()}", $"guid({Guid.Empty})", $"guid({Id})"),
            ("bool|True", "false", "true"),
            ("money|1.50", "2m", "1.5m"),
            ("day|2026-03-04", "date(2020-01-01)", "date(2026-03-04)"),
            (
                "time|2026-03-04T05:00+01:00",
                "instant(2020-01-01T00:00:00.0000000Z)",
                "instant(2026-03-04T04:00:00.0000000Z)"
            ),
            ("enum|2", "@\"suit\"{1}", "@\"suit\"{2}"),
            ("pair|7|12", "(\"a\", 1)", "(\"7\", 12)"),
            ("shown|(\"b\", 12)", "(\"a\", 1)", "(\"b\", 12)"),
            ("text|42", "\"ada\"", "\"42\""),
        ];
        foreach ((string words, string other, string meant) in cases)
        {
            string className = words.Split('|')[0];
            await SaveAsync($"(\"{className}\", {other})");
            Assert.Equal($"(\"{className}\", {meant})", (await SearchAsync(words)).Meant.ToString());
        }

        Assert.Equal(LockKey.Tuple("int", 7), (await SearchAsync("(\"int\", 7)")).Meant);
    }

    [Fact]
    public async Task SimilarKey_IsNamed_AndNotTaken()
    {
        string[] keys = ["\"ada\"", "\"Zoë\"", "\"Rene\u0301\"", "\"new york\"", "\"7\"", "42"];
        await SaveAsync([.. keys.Select(static k => $"(\"cart.v1\", {k})")]);
        (string Words, string Similar)[] cases =
        [
            ("cart.v1|Ada", keys[0]),
            ("cart.v1|ada\r", keys[0]),
            ("cart.v1|\"ada\"", keys[0]),
            ("cart.v1|“ada”", keys[0]),
            ("cart.v1|a\u200bda", keys[0]),
            ("cart.v1 ada", keys[0]),
            ("Cart.v1|ada", keys[0]),
            ("crat.v1|ada", keys[0]),
            ("cart|ada", keys[0]),
            ("cart.v1|Zoe\u0308", keys[1]),
            ("cart.v1|René", keys[2]),
            ("cart.v1|new|york", keys[3]),
            ("cart.v1|42", "42"),
            ("cart.v1|43", "43"),
            ("cart|42", "42"),
        ];
        foreach ((string words, string similar) in cases)
        {
            KeySearch search = await SearchAsync(words);
            Assert.Equal((words, search.Given, true), (words, search.Meant, search.IsDoubtful));
            Assert.Contains($"--value '(\"cart.v1\", {similar})'", search.Hint, StringComparison.Ordinal);
        }

        KeySearch number = await SearchAsync(new GivenKey(LockKey.Tuple("cart.v1", 7), IsExact: true));
        Assert.Contains("(\"cart.v1\", \"7\")", number.Hint, StringComparison.Ordinal);
        foreach (
            string words in (string[])
                [
                    "cart.v1|eve",
                    "cart.v1|Zoe",
                    "cart.v1|7",
                    "cart.v2|ada",
                    "shop|ada",
                    "card.v1|ada",
                    "ada",
                    @"cart.v1|dir\new",
                ]
        )
            Assert.False((await SearchAsync(words)).IsDoubtful, words);
    }

    [Fact]
    public async Task WordsThatFitNoKeyOfTheirClass_AndEscapesFromAListing_AreDoubtful()
    {
        await SaveAsync("(\"order\", 4)", "(\"event\", wall(2024-03-04T10:00:00.0000000))", "(\"user\", \"a\u202eb\")");
        foreach (string words in (string[])["order|4.0", "event|2024-03-04T10:00:00+02:00", @"user|a\u202eb"])
        {
            KeySearch search = await SearchAsync(words);
            Assert.Equal((words, search.Given, true), (words, search.Meant, search.IsDoubtful));
        }
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task LargeClass_HidesNeitherOtherTypesNorItsLastKey()
    {
        byte[] large = new StateRecord { Value = new byte[500_000] }.Encode();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(i => cluster.PutAsync(StateKeys.OfName(("cart", i)), large)));
        await SaveAsync("(\"cart\", \"ada\")");
        Assert.Contains("(\"cart\", \"ada\")", (await SearchAsync("cart|ADA")).Hint, StringComparison.Ordinal);
        Assert.True((await SearchAsync("cart|39")).HasSimilar);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Set_CreatesNoTextKeyAmongNumbers_UnlessItIsToldTo()
    {
        await SaveAsync("(\"cart\", 7)");
        await cluster.ExpectAsync(0, "paxtor state set cart 42 '[1]'", "using (\"cart\", 42)");
        await cluster.ExpectAsync(66, "paxtor state delete cart 42", "Use --value '(\"cart\", 42)'");
        await cluster.ExpectAsync(0, "paxtor state set --value '(\"cart\", \"7\")' '[2]'", "is a new key");
        await cluster.ExpectAsync(0, "paxtor state set cart 43 '[3]'", "is a new key", "Did you mean (\"cart\", 43)");
        Assert.Equal(
            ["(\"cart\", 7)", "(\"cart\", 42)", "(\"cart\", \"7\")", "(\"cart\", \"43\")"],
            (await cluster.Node.Admin.States.ListAsync().ToListAsync()).Select(static s => s.Address.Key.ToString())
        );
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Locks_OfAText_NameTheHeldNumber_AndLeaveItAlone()
    {
        await using LockHandle held = await cluster.Node.Locks.AcquireAsync(42);
        await cluster.ExpectAsync(66, "paxtor locks release 42", "Use --value '42'");
        using TempFolder folder = new();
        string awaitsWarning = $"until grep -q \"owner of 42\" {folder["errors"]}; do sleep 0.1; done";
        await cluster.ExpectAsync(0, $"paxtor lock 42 -- timeout 60 sh -c '{awaitsWarning}' 2> {folder["errors"]}");
        Assert.False(held.Lost.IsCancellationRequested);
    }

    private Task SaveAsync(params string[] keys) =>
        Task.WhenAll(
            keys.Select(key =>
                cluster.PutAsync(
                    StateKeys.OfName(LockKey.Parse(key)),
                    new StateRecord { Value = "{}"u8.ToArray() }.Encode()
                )
            )
        );

    private Task<KeySearch> SearchAsync(string words) => SearchAsync(KeyArgument.Read(words.Split('|'), null));

    private Task<KeySearch> SearchAsync(GivenKey key) =>
        KeySearch.RunAsync(cluster.Node.Admin.Keys, KeyScope.States, key, default);
}
