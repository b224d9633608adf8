// A portable web application with a pool. It also has PoolApp's tours.
using System.IO.Ports;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Data.Sqlite;
using Paxtor;
using PoolApp;
using Renci.SshNet;

// Stands in for ssh.exe, which Wine lacks. It has its own address for the host, as with HostName in ssh_config.
if (args is ["ssh", string address, string port, string user, string key, .. var options, _, string line])
{
    using SshClient client = new(address, int.Parse(port), user, new PrivateKeyFile(key));
    // Wine has no elliptic curves.
    var exchanges = client.ConnectionInfo.KeyExchangeAlgorithms;
    foreach (string name in exchanges.Keys.Except(["diffie-hellman-group14-sha256"]).ToArray())
        exchanges.Remove(name);
    client.Connect();
    // Each is -R PORT:[ADDRESS]:PORT.
    foreach (string[] parts in options.Chunk(2).Select(static option => option[1].Split(':')))
    {
        ForwardedPortRemote forward = new(
            "127.0.0.1",
            uint.Parse(parts[0]),
            parts[1].Trim('[', ']'),
            uint.Parse(parts[2])
        );
        client.AddForwardedPort(forward);
        forward.Start();
    }

    using SshCommand command = client.CreateCommand(line);
    Task running = command.ExecuteAsync();
    Task printing = Task.Run(() => command.OutputStream.CopyTo(Console.OpenStandardOutput()));
    _ = Task.Run(() =>
    {
        using Stream input = command.CreateInputStream();
        Console.OpenStandardInput().CopyTo(input);
    });
    await Task.WhenAll(running, printing);
    Console.Error.Write(command.Error);
    return command.ExitStatus ?? 255;
}

if (await Tour.TryRunAsync(args))
    return 0;

await using WorkerPool pool = await RemoteTour.StartAsync(args);
await RemoteTour.UseAsync(pool, pool.Report.Started);
foreach (string worker in pool.Report.Started)
    Console.WriteLine($"{worker} runs {await pool.RunAsync(() => Libraries.Use(), new JobOptions { Node = worker })}");
return 0;

internal static class Libraries
{
    public static string Use()
    {
        // A native library for each platform.
        using SqliteConnection connection = new("Data Source=:memory:");
        connection.Open();
        using SqliteCommand command = new("select 6 * 7", connection);
        Tour.Expect(42L, command.ExecuteScalar());
        // An assembly for Windows, one for Unix, and one for all others. A wrong one throws.
        _ = SerialPort.GetPortNames();
        // An assembly that is precompiled for the master.
        Tour.Expect("/?a=b", QueryHelpers.AddQueryString("/", "a", "b"));
        return RuntimeInformation.RuntimeIdentifier;
    }
}
