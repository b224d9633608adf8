using System.Text;
using Paxtor.Cli.Pools;

namespace Paxtor.Cli.Tests.Map;

/// <summary>What a map keeps of its inputs and of its log.</summary>
public sealed class MapMemoryTests
{
    [Fact]
    public async Task Inputs_AreReadAheadOnlyUpToSomeBytes()
    {
        string line = new('x', 1 << 20);
        int read = 0;
        Thread? reader = null;
        CommandInputs inputs = new(
            Enumerable
                .Range(0, 300)
                .Select(_ =>
                {
                    (reader, read) = (Thread.CurrentThread, read + 1);
                    return new CommandInput([line]);
                }),
            null
        );

        await Wait.UntilAsync(() =>
            inputs.Count is not null || reader?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) == true
        );
        Assert.InRange(read, 1, 16);
        Assert.Equal(300, inputs.Take(TestContext.Current.CancellationToken).Count());
    }

    /// <summary>For each number and text, the model keeps the runs since the last failure, or else that.</summary>
    [Fact]
    public void CompletedCommands_AgreeWithAModel()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            (bool failedAgain, bool needsNumber) = (random.Next(2) == 0, random.Next(2) == 0);
            List<(int Number, string Text, int Code)> model = [];
            StringBuilder log = new();
            for (int i = random.Next(20); i > 0; i--)
            {
                (int number, string text, int code) = (random.Next(1, 6), $"echo {random.Next(3)}", random.Next(2));
                model.RemoveAll(r => (r.Number, r.Text) == (number, text) && code + r.Code > 0);
                model.Add((number, text, code));
                log.Append($"{number}\t:\t1.000\t 0.001\t0\t0\t{code}\t0\t{text}\n");
            }

            model.RemoveAll(r => failedAgain && r.Code > 0);
            CompletedCommands completed = new(new MemoryStream(Encoding.ASCII.GetBytes(log.ToString())), failedAgain);
            for (int number = 1; number <= 12; number++)
            {
                string text = $"echo {random.Next(3)}";
                int at = model.FindIndex(r => r.Text == text && (!needsNumber || r.Number == number));
                if (at >= 0)
                    model.RemoveAt(at);
                Assert.Equal((seed, at >= 0), (seed, completed.Take(text, number, needsNumber, 0, Assert.Fail)));
                Assert.Equal((seed, model.Count), (seed, completed.Unmatched));
            }
        }
    }
}
