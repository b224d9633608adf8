using Microsoft.CodeAnalysis;

namespace Paxtor.Generators.Tests;

/// <summary>Which writes under a lock are reported, because they do not get its fencing token.</summary>
public sealed class FenceAnalyzerTests
{
    [Theory]
    [InlineData("File.WriteAllText(\"f\", \"x\");", "FencedFile.WriteAllTextAsync(…, held)")]
    [InlineData("await File.AppendAllTextAsync(\"f\", \"x\");", "FencedFile.WriteAsync(…, held)")]
    [InlineData("await db.SaveChangesAsync();", "SaveChangesAsync(held)")]
    [InlineData("db.SaveChanges();", "SaveChanges(held)")]
    [InlineData("await command.ExecuteNonQueryAsync();", "ExecuteNonQueryAsync(held)")]
    [InlineData("await client.PostAsync(\"u\", null);", "client.PostAsync(…, held)")]
    [InlineData("await client.DeleteAsync(\"u\");", "client.DeleteAsync(…, held)")]
    [InlineData("await client.PutAsJsonAsync(\"u\", 1);", "client.PutAsync(uri, JsonContent.Create(…), held)")]
    [InlineData("await client.SendAsync(new(HttpMethod.Patch, \"u\"));", "client.SendAsync(request, held)")]
    public async Task WriteWithoutTheToken_IsReported_WithItsGuard(string write, string guard)
    {
        Diagnostic found = Assert.Single(
            await AnalyzeAsync($"await using LockHandle held = await locks.AcquireAsync(1); {write}")
        );
        Assert.Equal(("PAX031", DiagnosticSeverity.Info), (found.Id, found.Severity));
        Assert.Contains(guard, found.GetMessage(), StringComparison.Ordinal);
        Assert.Contains("docs/guides/fences.md", found.GetMessage(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("await using LockHandle? held = await locks.TryAcquireAsync(1); if (held is null) return; WRITE")]
    [InlineData("await using (await locks.AcquireAsync(1)) { WRITE }")]
    [InlineData("await using (LockHandle held = await locks.AcquireAsync(1)) WRITE")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); try { WRITE } finally { await held.DisposeAsync(); }")]
    [InlineData(
        "LockHandle held = await locks.AcquireAsync(1).ConfigureAwait(false); await using (held.ConfigureAwait(false)) { WRITE }"
    )]
    [InlineData(
        "await using LockHandle? held = (await locks.LockAsync(1)).Handle; if (held?.IsHeld == true) { WRITE }"
    )]
    [InlineData("await using LockHandle held = await locks.TryAcquireAsync(1) ?? throw new Exception(); WRITE")]
    [InlineData("await using LockHandle held = await locks.AcquireAsync(1, LockMode.Exclusive); WRITE")]
    [InlineData("await using LockHandle held = await locks.AcquireAllAsync([1, 2]); WRITE")]
    [InlineData(
        "await using LockOwner owner = locks.CreateOwner(); await using var held = await owner.AcquireAsync(1); WRITE"
    )]
    [InlineData(
        "await using var held = await locks.AcquireAsync(1); held.ThrowIfLost(); Use(held.Key, held.Lost); WRITE"
    )]
    [InlineData("await using var held = await locks.AcquireAsync(1); await Task.Run(() => { WRITE });")]
    [InlineData("await using var held = await locks.AcquireAsync(1); while (held.IsHeld) { WRITE }")]
    [InlineData("await using var held = await locks.AcquireAsync(1); WRITE File.WriteAllText(\"g\", \"y\");")]
    public async Task LockInAnyForm_IsReportedOnce(string code) =>
        Assert.Equal("PAX031", Assert.Single(await AnalyzeAsync(code.Replace("WRITE", Write))).Id);

    [Theory]
    // The token or the handle is used.
    [InlineData("await using var held = await locks.AcquireAsync(1); File.WriteAllText(\"f\", $\"{held.Token}\");")]
    [InlineData("await using var held = await locks.AcquireAsync(1); long token = held.Token; WRITE Use(token);")]
    [InlineData("await using var held = await locks.AcquireAsync(1); WRITE Use(held);")]
    [InlineData("await using var held = await locks.TryAcquireAsync(1); WRITE Use(held?.Token);")]
    [InlineData("await using var held = await locks.AcquireAsync(1); if (held is { Token: > 5 }) { WRITE }")]
    [InlineData("await using var held = await locks.AcquireAsync(1); await client.PostAsync(\"u\", null, held);")]
    [InlineData(
        "await using var held = await locks.AcquireAsync(1); await FencedFile.WriteAllTextAsync(\"f\", \"\", held);"
    )]
    [InlineData("await using var held = await locks.AcquireAsync(1); kept = held; WRITE")]
    [InlineData(
        "await using var a = await locks.AcquireAsync(1); await using var b = await locks.AcquireAsync(2); WRITE Use(b);"
    )]
    // Another protection.
    [InlineData(
        "await using var held = (await locks.LockAsync(1, new LockOptions { OnLost = OnLost.FailFast })).Handle; WRITE"
    )]
    // No write, or not under the lock.
    [InlineData("await using var held = await locks.AcquireAsync(1); File.ReadAllText(\"f\"); File.Exists(\"f\");")]
    [InlineData("await using var held = await locks.AcquireAsync(1); await client.GetAsync(\"u\");")]
    [InlineData(
        "await using var held = await locks.AcquireAsync(1); await client.SendAsync(new(HttpMethod.Get, \"u\"));"
    )]
    [InlineData("await using var held = await locks.AcquireAsync(1); await command.ExecuteReaderAsync();")]
    [InlineData("await using var held = await locks.AcquireAsync(1); Console.WriteLine(1); Use(1);")]
    [InlineData("WRITE await using var held = await locks.AcquireAsync(1);")]
    [InlineData("await using (await locks.AcquireAsync(1)) { } WRITE")]
    [InlineData("{ await using var held = await locks.AcquireAsync(1); } WRITE")]
    [InlineData("LockHandle held = await locks.AcquireAsync(1); await held.DisposeAsync(); WRITE")]
    [InlineData("WRITE")]
    // The handle leaves the method.
    [InlineData("kept = await locks.AcquireAsync(1); WRITE")]
    public async Task OtherCode_IsNotReported(string code) =>
        Assert.Empty(await AnalyzeAsync(code.Replace("WRITE", Write)));

    private const string Write = "File.WriteAllText(\"f\", \"x\");";

    private static async Task<IReadOnlyList<Diagnostic>> AnalyzeAsync(string code)
    {
        string[] sources =
        [
            $$"""
                using System.Data.Common;
                using System.IO;
                using System.Net.Http;
                using System.Net.Http.Json;

                public class C(ILocks locks, HttpClient client, DbCommand command, Microsoft.EntityFrameworkCore.Shop db)
                {
                    private LockHandle? kept;
                    public LockHandle? Kept => kept;
                    public object[] All => [client, command, db];
                    public void Use(params object?[] values) => kept = null;
                    public async Task F() { await Task.Yield(); {{code}} }
                }
                """,
            """
                namespace Microsoft.EntityFrameworkCore;

                public class DbContext
                {
                    public virtual int SaveChanges() => 0;
                    public virtual Task<int> SaveChangesAsync() => Task.FromResult(0);
                }

                public class Shop : DbContext;
                """,
        ];
        Assert.DoesNotContain(Compiled.From(sources).Problems, static p => p.Severity == DiagnosticSeverity.Error);
        IReadOnlyList<Diagnostic> found = await Compiled.AnalyzeAsync(sources);
        return [.. found.Where(static d => d.Id != "PAX030")];
    }
}
