namespace Aspire.Hosting.ApplicationModel;

/// <summary>A Paxtor cluster, which the projects that reference it join as clients.</summary>
public sealed class PaxtorResource : Resource, IResourceWithConnectionString
{
    internal PaxtorResource(string name, ReferenceExpression connectionString)
        : base(name) => ConnectionStringExpression = connectionString;

    /// <summary>The connection string that <c>builder.AddPaxtor()</c> reads in a referencing project.</summary>
    public ReferenceExpression ConnectionStringExpression { get; }

    /// <summary>The number of voters.</summary>
    public int Voters { get; internal set; } = 1;

    /// <summary>The full path of the directory that keeps the data between runs, or null.</summary>
    public string? DataDirectory { get; internal set; }
}
