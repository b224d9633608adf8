using System.Net;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation.Text;
using Paxtor.Quorum.Storage;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>Reads and checks the names of the cluster, the application and the node.</summary>
internal static class NameSetting
{
    public static string ReadCluster(PaxtorOptions options)
    {
        string cluster = TypedText.Unpad(options.Cluster) ?? "";
        if (!NodeName.IsValidCluster(cluster))
            throw new PaxtorConfigurationException(
                $"Paxtor:Cluster is '{SettingText.Show(cluster)}': expected 1 to {NodeName.MaxNameChars} ASCII "
                    + "letters, digits, '-', '_' or '.', the same on every node."
            );
        return cluster;
    }

    public static string ReadApplication(PaxtorOptions options)
    {
        const int MaxChars = 200;
        string application = TypedText.Unpad(options.Application) ?? "";
        if (application.Length > MaxChars)
            throw new PaxtorConfigurationException(
                $"Paxtor:Application has {application.Length} characters: set it to a name of at most {MaxChars}."
            );
        return application;
    }

    public static string ReadName(PaxtorOptions options, string? dataDirectory, bool isVoter)
    {
        string? name = TypedText.Unpad(options.Name);
        if (name is null)
            return FindRecordedName(dataDirectory) ?? DefaultName(isVoter);
        if (!NodeName.IsValid(name))
            throw new PaxtorConfigurationException(
                $"Paxtor:Name is '{name}': expected 'name@host', made of ASCII letters, digits, '-', '_' and '.'."
            );
        return name;
    }

    /// <summary>
    /// The data belongs to a node name, while the names of the program and the machine can change: a test host runs the
    /// same application, and a new container uses the same volume.
    /// </summary>
    private static string? FindRecordedName(string? dataDirectory)
    {
        string? name = dataDirectory is null ? null : IdentityStore.FindNodeName(dataDirectory);
        return name is not null && NodeName.IsValid(name) ? name : null;
    }

    /// <summary>A client gets random digits, since one machine may run several copies of its program.</summary>
    private static string DefaultName(bool isVoter)
    {
        // A hyphen and eight hex digits.
        const int SuffixChars = 9;
        string program = ToNamePart(Assembly.GetEntryAssembly()?.GetName().Name ?? "node");
        string digits = isVoter ? "" : "-" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));
        return $"{program[..Math.Min(program.Length, NodeName.MaxNameChars - SuffixChars)]}{digits}@{MachineName()}";
    }

    /// <summary>Returns the host in the default name of this machine's nodes.</summary>
    public static string MachineName() => ToNamePart(Dns.GetHostName());

    private static string ToNamePart(string text)
    {
        StringBuilder clean = new(text.Length);
        foreach (char c in text)
            clean.Append(char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' ? c : '-');
        return clean.Length == 0 ? "node" : clean.ToString();
    }
}
