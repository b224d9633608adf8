namespace Paxtor.Generators.Tests;

public sealed class ReferenceAnalyzerTests
{
    [Theory]
    [InlineData("await other.F(this);", "PAX026")]
    [InlineData("await other.G(new Note([this]));", "PAX026")]
    [InlineData("if (other is null) return this;", "PAX026")]
    [InlineData("_ = other == state.Value!.To[0];", "PAX027")]
    [InlineData("_ = other != context.SelfAs<IC>();", "PAX027")]
    [InlineData("await other.F(context.SelfAs<IC>());", "")]
    [InlineData("await ((IC)this).F(other); await F(this); Func<IC> get = () => this;", "")]
    [InlineData("_ = other == null || other != default || (object)other == state.Value!.To[0];", "")]
    public async Task ThisAndIdentity_AreReported(string statement, string expected)
    {
        string source = $$"""
            [ProcessContract] public interface IC { Task<IC> F(IC other); Task G(Note note); }
            public sealed record Note(IC[] To);
            [Process("p")]
            public class P([StartArgument] IC first, DurableState<Note> state, ProcessContext context) : IC
            {
                public async Task<IC> F(IC other) { await Task.Yield(); {{statement}} return first; }
                public Task G(Note note) => Task.FromResult((state, context));
            }
            """;
        Assert.Equal(expected, string.Concat((await Compiled.AnalyzeAsync(source)).Select(static d => d.Id)));
    }
}
