using Paxtor.Foundation.Text;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Validates the options of every node, whether a host, the <c>paxtor</c> command or code has filled them. The rules
/// are in the folder <c>Rules</c>, and the first one that fails throws.
/// </summary>
internal static class SettingsValidator
{
    /// <inheritdoc cref="NodeSettings.Read"/>
    public static NodeSettings Validate(PaxtorOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        SettingFindings findings = new();
        findings.Warnings.AddRange(options.Sources.Findings.Warnings);
        EngineSetting.WarnOfIgnoredConnection(options, findings);

        // The session's times, Heartbeat, and all timeouts.
        TimingSetting.Check(options, findings);
        ProcessSetting.Check(options.Processes);
        OnLost onLost = OnLostSetting.Read(options);
        string cluster = NameSetting.ReadCluster(options);
        MembershipSetting.CheckDurability(options);
        LockSetting.Check(options.Locks);
        QueueSetting.Check(options);

        // An engine adds its own rules here: EngineRules for PostgreSql:*, and EtcdSettings for Etcd:*.
        EngineSetting.Check(options, cluster);
        SettingOrigin origin = EngineSetting.ReadServers(options, findings);

        // Quorum, DataDirectory and Name: first each by itself, and then together.
        MembershipSetting member = MembershipSetting.Read(options, origin, findings);
        (string? listen, string? advertise) = EndpointSetting.Read(options, member, origin);

        // Secret, SecretFile, and the files with certificates.
        NodeCredentials credentials = new(new SecuritySetting(options), options.CredentialInterval);

        // Listen, Advertise and the voters' endpoints: their syntax, and whether the credential allows them.
        CredentialCheck.Run(credentials.Now, options, member);

        ProcessDeclarations declarations = ProcessSetting.ReadDeclarations(options);
        TimeSpan grace = TimingSetting.Grace(options, OnLostSetting.MayTerminate(options, declarations));
        AccessRole role = credentials.Now.Access.Role;
        IEnumerable<string> servers = EndpointSetting.ReadServerHosts(options, member, origin);
        PauseSetting pauses = PauseSetting.Read(options, member.IsSingle, servers, role, grace);

        return new NodeSettings
        {
            Options = options.Copy(),
            Name = member.Name,
            Cluster = cluster,
            Application = NameSetting.ReadApplication(options),
            Listen = listen,
            Advertise = advertise,
            Voters = member.Voters,
            Origin = origin,
            Engine = options.Engine,
            IsVoter = member.IsVoter,
            Zone = TypedText.Unpad(options.Zone) ?? "",
            DataDirectory = member.DataDirectory,
            SavesDiskSpace =
                member.DataDirectory is not null && (options.IsDevelopment ?? PauseSetting.IsDevelopmentProcess()),
            Credentials = credentials,
            Session = new SessionOptions
            {
                TimeToLive = options.SessionTimeToLive,
                RenewalInterval = TimingSetting.Renewal(options),
                Margin = options.SessionMargin,
                Grace = grace,
                OnLost = onLost,
                CrashDelay = options.SessionCrashDelay,
                PauseAllowance = pauses.Allowance,
                IsOfOtherMachine = pauses.IsAutomatic ? static node => !ThisMachine.Is(NodeName.HostOf(node)) : null,
                SetsFirstTokenBase = role == AccessRole.Operator && options.Engine?.HasClockRevisions != true,
            },
            Pauses = pauses,
            RequestTimeout = options.RequestTimeout,
            Declarations = declarations,
            CopiesLocalMessages = options.Processes.CopyLocalMessages,
            IsSoleVoterOfTest = member.IsSingle && options.Host == HostKind.Test,
            IsSoleVoterInDevelopment = member.IsSingle && options.IsDevelopment == true,
            Warnings = findings.Warnings,
        };
    }
}
