namespace Repository;

/// <summary>The repository's own scripts, run as a contributor runs them.</summary>
public sealed class ScriptTests
{
    [Fact]
    public async Task Checkout_WithAutoCrlf_KeepsTheWitnessScriptRunnable()
    {
        Assert.SkipUnless(Path.Exists(Path.Combine(Tree.Root, ".git")), "This is no checkout of git.");
        string script = Tree.Relative(Assert.Single(Tree.Files("src", "witness.sh")));
        (int code, string output, string errors) = await ChildProcess.RunAsync(
            "git",
            ["-C", Tree.Root, "-c", "core.autocrlf=true", "cat-file", "--filters", $":{script}"]
        );
        Assert.True(code == 0, errors);
        Assert.Contains('\n', output);
        Assert.DoesNotContain('\r', output);
    }

    [Theory]
    [Trait("Run", "Long")]
    [InlineData("quote.sh", "#!/bin/sh\nrm $1\n", "SC2086")]
    [InlineData("without-extension", "#!/usr/bin/env bash\nrm $1\n", "SC2086")]
    [InlineData("unused.js", "const unused = 1;\n", "no-unused-vars")]
    [InlineData("untyped.js", "export const twice = (n) => n * 2;\n", "TS7006")]
    [InlineData("mistyped.mjs", "/** @type {number} */\nexport const n = 'one';\n", "TS2322")]
    public async Task Lint_FaultyFile_Fails(string name, string text, string rule)
    {
        // ESLint only reads files below the root. Git ignores this folder.
        DirectoryInfo folder = Directory.CreateDirectory(Path.Combine(Tree.Root, $"artifacts/lint-{Guid.NewGuid():N}"));
        try
        {
            string file = Path.Combine(folder.FullName, name);
            await File.WriteAllTextAsync(file, text);
            (int code, string output, string errors) = await ChildProcess.RunAsync(
                Path.Combine(Tree.Root, "tests/lint/run.sh"),
                Tree.Relative(file)
            );
            Assert.Contains(rule, output + errors, StringComparison.Ordinal);
            Assert.Equal(1, code);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
