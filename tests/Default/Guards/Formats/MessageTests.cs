using Paxtor.Foundation.Wire;
using Paxtor.Generators.Protobuf;
using Paxtor.Processes;
using Paxtor.Tests.Processes.Remoting;

namespace Paxtor.Formats.Tests;

public sealed class MessageTests
{
    /// <summary>The file has the bytes of 7d9a7c49. Add a line for a new sample, and change none.</summary>
    [Fact]
    public void ActorFrames_KeepTheirBytes() =>
        Assert.Equal(
            File.ReadLines(Path.Combine(Tree.Root, "tests/Default/Guards/Formats/actor-frames.txt")),
            FrameSamples.All().Select(Convert.ToHexString)
        );

    [Fact]
    public void RepeatedFields_AreFoundBetweenOthers()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            ProtoWriter writer = new();
            List<string> keys = [];
            List<ulong> chains = [];
            foreach (int field in random.GetItems([1, 2, 3, 99], random.Next(12)))
            {
                string text = new('é', random.Next(3) * 50);
                if (field == CallContextProto.KeysField)
                    keys.Add(text);
                if (field == CallContextProto.ChainsField)
                {
                    chains.Add((ulong)random.Next(3));
                    writer.Fixed64Always(field, chains[^1]);
                }
                else
                {
                    writer.StringAlways(field, text);
                }
            }

            CallContextProto read = CallContextProto.Read(writer.Written);
            Assert.Equal(keys, read.Keys.Strings());
            Assert.Equal(keys.Take(2), read.Keys.Take(2).Strings());
            Assert.Equal(chains, read.Chains.Numbers());
        }
    }

    [Fact]
    public void RepeatedField_TakesMemoryOnlyForWhatItHasRead()
    {
        ProtoWriter writer = new();
        for (int i = 0; i < 100_000; i++)
            writer.StringAlways(CallContextProto.KeysField, "");
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<WireFormatException>(() =>
            CallContextProto.Read(writer.Written).Keys.Select<Guid>(static _ => throw new WireFormatException("bad"))
        );
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 400_000);
        Assert.Equal(Enumerable.Repeat("", 100_000), CallContextProto.Read(writer.Written).Keys.Strings());
    }

    [Theory]
    [InlineData("double a = 1;", "The type 'double' of 'a'")]
    [InlineData("Missing a = 1;", "The type 'Missing' of 'a'")]
    [InlineData("repeated int64 a = 1;", "[packed = false]")]
    [InlineData("map<string, string> a = 1;", "'map<string, string> a = 1;' is not supported")]
    [InlineData("int64 a = 1; int64 b = 2;", "is not supported")]
    [InlineData("message Inner {", "'message Inner {' is not supported")]
    public void Generator_FailsTheBuildForWhatItCannotCompile(string line, string error)
    {
        string code = ProtoGenerator.Compile("a.proto", $"package a; // C#: A\nmessage M {{\n  {line}\n}}\n");
        Assert.StartsWith("#error a.proto: ", code, StringComparison.Ordinal);
        Assert.Contains(error, code, StringComparison.Ordinal);
    }

    [Fact]
    public void Generator_ReadsWindowsLineEnds() =>
        Assert.All(Tree.Files("src", "*.proto").Select(File.ReadAllText), static text =>
            Assert.Equal(ProtoGenerator.Compile("", text), ProtoGenerator.Compile("", text.ReplaceLineEndings("\r\n")))
        );
}
