using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Paxtor;

namespace PoolApp;

/// <summary>Prints what the program, and then a job, knows of its process.</summary>
public static class Identity
{
    public static async Task ShowAsync(string workersZone)
    {
        AppContext.SetSwitch("App.SetInMain", true);
        AppContext.SetSwitch("System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization", true);
        // The program keeps the zone that it has read, and its workers inherit another, as on another host.
        Console.WriteLine(Describe());
        Environment.SetEnvironmentVariable("TZ", workersZone);
        PoolOptions options = new() { Name = "identity", Hosts = [new PoolHost("localhost", 1)] };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Console.WriteLine(await pool.RunAsync(() => Describe()));
    }

    public static string Describe()
    {
        IConfiguration settings = new ConfigurationBuilder().AddJsonFile("appsettings.json", optional: true).Build();
        Type? byName = null;
        Thread thread = new(() => byName = TypeDescriptor.GetConverter(typeof(Weight)).GetType());
        thread.UnsafeStart();
        thread.Join();
        return string.Join(
            ' ',
            settings.Get<Box>()?.Size.Width,
            byName?.Name,
            Assembly.GetEntryAssembly() == typeof(Identity).Assembly,
            AppDomain.CurrentDomain.FriendlyName,
            DateTime.UnixEpoch.ToLocalTime().ToString("HH:mm", CultureInfo.InvariantCulture),
            AppContext.TryGetSwitch("App.SetInMain", out bool isOn) && isOn,
            AppContext.TryGetSwitch("System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization", out isOn)
                && isOn,
            Path.GetFileName(Environment.CurrentDirectory)
        );
    }

    public sealed class Box
    {
        public Size Size { get; set; } = new(0);
    }

    [TypeConverter(typeof(SizeConverter))]
    public sealed record Size(int Width);

    [TypeConverter(typeof(SizeConverter))]
    public sealed record Weight;

    public sealed class SizeConverter : TypeConverter
    {
        public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) =>
            sourceType == typeof(string);

        public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
            new Size(((string)value).Length);
    }
}
