namespace Fuzz;

/// <summary>
/// Random inputs for each parser, the same in each run except for secrets and keys. run.sh finds more.
/// </summary>
[Trait("Run", "Full")]
public sealed class MutationTests
{
    private static readonly byte[] Interesting = [0, 1, 0x7F, 0x80, 0xFF];

    public static TheoryData<string, string> Parsers =>
        [.. Targets.All.SelectMany(static t => t.Value.Select(p => new TheoryDataRow<string, string>(t.Key, p.Name)))];

    [Theory]
    [MemberData(nameof(Parsers))]
    public void DamagedInput_IsRefusedOrRead(string target, string name)
    {
        Parser parser = Targets.All[target].Single(p => p.Name == name);
        Random random = new(1);
        foreach (byte[] seed in parser.Seeds)
            Try(parser, seed);
        for (int i = 0; i < parser.Mutations; i++)
        {
            List<byte> input = [.. parser.Seeds[random.Next(parser.Seeds.Length)]];
            for (int changes = random.Next(1, 5); changes > 0; changes--)
                Change(input, random);
            Try(parser, [.. input]);
        }
    }

    private static void Change(List<byte> input, Random random)
    {
        int at = random.Next(input.Count + 1);
        if (at == input.Count)
        {
            input.Add((byte)random.Next(256));
            return;
        }

        switch (random.Next(5))
        {
            case 0:
                input[at] ^= (byte)(1 << random.Next(8));
                break;
            case 1:
                input[at] = (byte)random.Next(256);
                break;
            case 2:
                input[at] = Interesting[random.Next(Interesting.Length)];
                break;
            case 3:
                input.RemoveRange(at, random.Next(Math.Min(8, input.Count - at) + 1));
                break;
            default:
                input.InsertRange(
                    random.Next(input.Count + 1),
                    input.GetRange(at, random.Next(Math.Min(16, input.Count - at) + 1))
                );
                break;
        }
    }

    private static void Try(Parser parser, byte[] input)
    {
        try
        {
            parser.Run(input);
        }
        catch (Exception e)
        {
            Assert.Fail($"{parser.Name}: {Convert.ToHexString(input)}: {e}");
        }
    }
}
