namespace Repository;

/// <summary>Runs a program as the SDK runs a file-based app, beside one that uses reflection.</summary>
public sealed class TrimmingTests
{
    [Fact]
    public async Task WithoutReflection_ReadsWhatReflectionStoredAndSends()
    {
        using TempFolder folder = new();
        await NativeWorker.Plain.HandOverToAsync(NativeWorker.WithoutReflection(folder));
    }

    [Fact]
    public async Task WithoutReflection_AStateInNoContext_StopsTheStart()
    {
        using TempFolder folder = new();
        await NativeWorker.WithoutReflection(folder).RefusesUnlistedStateAsync();
    }
}
