using System.Reflection;
using System.Text;
using Paxtor;
using Paxtor.Foundation.Wire;
using Paxtor.Pool;
using Paxtor.Pool.Code;
using Paxtor.Pool.Globalization;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Programs;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Fuzz;

/// <summary>What members of a pool read of each other, and what people write into files and settings.</summary>
internal static class PoolParsers
{
    private static readonly IPayloadSerializer Json = new JsonPayloadSerializer();
    private static readonly LoadReport Load = new(1, 2, 3, 1, 4, 9, 1.5, 1, 0.5);
    private static readonly Pid Pid = new("a@h", 5, 9);

    public static Parser[] All { get; } =
    [
        new(
            "messages",
            static input => Guard(() => Messages(input)),
            Parser.Written(static w => Message(new PayloadWriter(w, Json)))
        ),
        new(
            "methods",
            Methods,
            Call(typeof(Math).GetMethod("Abs", [typeof(int)])!),
            Call(typeof(Array).GetMethod("Empty")!.MakeGenericMethod(typeof(List<int[]>)))
        )
        {
            ExtraBytes = 4 << 20,
        },
        new(
            "members",
            static input => Parser.Unless<FormatException>(() => MemberListFormat.Read(Encoding.UTF8.GetString(input))),
            "0 5 a@h\n1 6 b@h 0 0a1b"u8.ToArray()
        ),
        new(
            "settings",
            static input => Parser.Unless<PoolException>(() => WorkerSettings.Read(Encoding.UTF8.GetString(input))),
            Encoding.UTF8.GetBytes(Settings.Write())
        ),
        new("cultures", Cultures, CultureFormat.Write(new("") { NumberFormat = { NumberGroupSizes = [3, 2] } }, "")),
        new(
            "hosts",
            static input => Parser.Unless<PoolException>(() => Hosts(input)),
            "localhost\nuser@w1.example 4\nw2*3\n'erlang'.\n"u8.ToArray(),
            "a:4\r\na\r\nme@[fd00::9]:2 Memory=64GB\r@gpu+ssd/4/b\n2/:"u8.ToArray(),
            "c,d\ne slots=4 workers=2 labels=x,y # z"u8.ToArray(),
            "% hosts\n'a'. b. \"c\"\n.\n['d',\n e].\nf\n.\n"u8.ToArray(),
            [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("a 4\r\n")]
        ),
        new(
            "logins",
            static input => Parser.Unless<PoolException>(() => Logins(input)),
            "a,4/me@b:22\n2/:\n@x+y/6//bin/rsh -J c,,d e # f\n@x\n[::2]:1,::3p2\nssh -i 'a key' g\n-\n"u8.ToArray()
        ),
        new("names", Names, "a@host.example"u8.ToArray(), "[::1]:80"u8.ToArray(), "<a@h#5.9>"u8.ToArray()),
        new("secrets", Secrets, Encoding.UTF8.GetBytes(ClusterSecret.New().Reveal())),
    ];

    private static WorkerSettings Settings =>
        new(
            "w@h",
            new JoinCredentials
            {
                Pool = "pool",
                Network = "net",
                Master = "m@h",
                Endpoint = "h:1",
                Secret = "pxs1_",
                LifelinePort = 2,
                Incarnation = 3,
                Limits = new PoolLimits
                {
                    MasterTakesJobs = true,
                    ReportInterval = TimeSpan.FromSeconds(1),
                    MasterGrace = TimeSpan.FromSeconds(2),
                },
            }
        );

    /// <summary>As where the loop of a node reads arguments and results.</summary>
    private static void Guard(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is WireFormatException or ContractException)
        {
            // As in Remoting and RemoteCall.
        }
    }

    private static void Messages(byte[] input)
    {
        PayloadReader reader = new(input, Json);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    reader.Read<JobRequest>();
                    break;
                case 2:
                    reader.Read<JobStartReply>();
                    break;
                case 3:
                    reader.Read<JobOutcome>();
                    break;
                case 4:
                    reader.Read<LoadReport>();
                    break;
                case 5:
                    reader.Read<LoadReportBatch>();
                    break;
                case 6:
                    reader.Read<CodeManifest>();
                    break;
                case 7:
                    reader.Read<OutputBatch>();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    private static void Methods(byte[] input)
    {
        try
        {
            new MethodTable().Find(input, new LocalCode("a@h"));
        }
        catch (Exception e) when (e is JobCodeException or WireFormatException)
        {
            // As in JobRunner.
        }
    }

    private static void Cultures(byte[] input) =>
        Guard(() => Parser.Unless<JobCodeException>(() => CultureFormat.Read(input, "a@h")));

    private static byte[] Call(MethodInfo method) =>
        Parser.Written(w => w.Bytes(1, JobMethod.Of(method, null, ReceiverKind.None).Descriptor));

    private static void Message(PayloadWriter writer)
    {
        writer.Write(
            1,
            new JobRequest
            {
                Origin = "a@h",
                Number = 5,
                OutputNode = "b@h",
                OutputNumber = 6,
                Call = new byte[] { 1, 2 },
            }
        );
        writer.Write(
            2,
            new JobStartReply
            {
                Pid = Pid,
                Refusal = "no",
                Load = Load,
            }
        );
        writer.Write(
            3,
            new JobOutcome
            {
                Number = 5,
                Kind = JobOutcomeKind.Threw,
                Pid = Pid,
                Result = new byte[] { 1 },
                Fault = new FaultInfo("T", "m"),
                Reason = ExitReason.Killed,
                Load = Load,
                Ran = TimeSpan.FromSeconds(1),
            }
        );
        writer.Write(4, Load);
        writer.Write(5, new LoadReportBatch([new("a@h", Load), new("b@h", Load)]));
        writer.Write(
            6,
            new CodeManifest
            {
                Runtime = new Version(10, 0),
                Platform = "linux-x64",
                Entry = "App",
                Files = [new CodeFile(CodeFileKind.Assembly, "a/App.dll", new string('a', 64), 5, "")],
            }
        );
        writer.Write(7, new OutputBatch([new OutputPiece(1, true, "text")]));
    }

    private static void Hosts(byte[] input)
    {
        IReadOnlyList<PoolHost> hosts = HostsParser.Parse(
            HostsFile.ReadText("hosts", () => new MemoryStream(input)),
            "hosts"
        );
        if (hosts.Select(HostList.Problem).FirstOrDefault(static p => p is not null) is { } problem)
            throw new InvalidOperationException($"A host was accepted that cannot be used: {problem}");
    }

    private static void Logins(byte[] input)
    {
        string text = Encoding.UTF8.GetString(input);
        SshLogins logins = new(null, new RemoteShell("ssh", []), _ => text);
        logins.AddFile("-");
        HostList.Check(logins.Hosts);
    }

    private static void Names(byte[] input)
    {
        string text = Encoding.UTF8.GetString(input);
        if (NodeName.IsValid(text))
            NodeName.HostOf(text);
        NodeName.IsValidCluster(text);
        Endpoint.TryParse(text, out _);
        if (Pid.TryParse(text, out Pid pid) && Pid.Parse(pid.ToString()) != pid)
            throw new InvalidOperationException($"The text {pid} is of another pid than it was made of.");
    }

    private static void Secrets(byte[] input)
    {
        if (
            ClusterSecret.TryParse(Encoding.UTF8.GetString(input), out ClusterSecret? secret, out _)
            && ClusterSecret.Parse(secret.Reveal()).Reveal() != secret.Reveal()
        )
            throw new InvalidOperationException("A secret's text is of another secret than it was made of.");
    }
}
