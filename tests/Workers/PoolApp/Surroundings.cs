using System.Globalization;
using System.Runtime;
using System.Text.Json;
using Paxtor;
using PoolAppLibrary;

namespace PoolApp;

/// <summary>Shows what a job has of its program's culture and switches.</summary>
public static class Surroundings
{
    private static readonly DateTime When = new(2031, 3, 4, 17, 6, 7, DateTimeKind.Utc);
    private static string startup = "";

    /// <summary>Called by the start-up code of a worker.</summary>
    public static void Start()
    {
        startup = CultureInfo.CurrentCulture.Name;
        Console.WriteLine("start-up code");
    }

    public static async Task ShowAsync()
    {
        PoolOptions options = new() { Name = "surroundings", Hosts = [new PoolHost("localhost", 2)] };
        // As on another host.
        options.Environment = new Dictionary<string, string> { ["LC_ALL"] = "C" };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Console.WriteLine($"parsed: {await pool.RunAsync(() => Parse("1,5")) == 1.5}");
        Console.WriteLine($"switches: {await pool.RunAsync(() => Switches())}");
        CultureInfo.CurrentUICulture = new CultureInfo("fr-FR");
        Console.WriteLine($"resource: {await pool.RunAsync(() => Words.Hello())}");
        CultureInfo gregorian = new("ar-SA") { DateTimeFormat = { Calendar = new GregorianCalendar() } };
        string[] names = ["", "en-US", "de-CH", "de-DE_phoneb", "sv-SE", "tr-TR", "th-TH", "ar-SA", "ru-RU", "hi-IN"];
        foreach (CultureInfo culture in names.Select(static n => new CultureInfo(n)).Append(gregorian))
        {
            CultureInfo.CurrentCulture = culture;
            string there = await pool.RunAsync(() => Sample());
            if (there != Sample())
                Console.WriteLine($"differs: {Sample()} from {there}");
        }

        Console.WriteLine($"outside jobs: {await pool.RunAsync(() => OutsideJobs(JobContext.Service<Greeter>()))}");
    }

    public static double Parse(string text) => double.Parse(text, CultureInfo.CurrentCulture);

    public static string Sample() =>
        $"{CultureInfo.CurrentCulture.CompareInfo.Name} {-1234567.5:N} {-2.5:C} {0.25:P} {When} {When:F} {When:M} "
        + $"{"i".ToUpper(CultureInfo.CurrentCulture)} {CultureInfo.CurrentCulture.CompareInfo.Compare("ä", "ad")}";

    public static string Switches() =>
        $"{AppContext.TryGetSwitch("App.Switch", out bool isOn) && isOn} {AppContext.GetData("App.Text")} "
        + $"{AppContext.GetData("App.Number")} {JsonSerializer.IsReflectionEnabledByDefault} {GCSettings.LatencyMode} "
        + $"{AppContext.GetData("System.GC.HeapHardLimit") ?? "unlimited"} {AppContext.GetData("APP_PATHS") ?? "none"}";

    /// <summary>The cultures of the start-up code, and of a thread that has nothing of this job.</summary>
    public static string OutsideJobs(Greeter configured)
    {
        ArgumentNullException.ThrowIfNull(configured);
        string other = "";
        Thread thread = new(() => other = CultureInfo.CurrentCulture.Name);
        thread.UnsafeStart();
        thread.Join();
        return $"{startup} {other}";
    }
}
