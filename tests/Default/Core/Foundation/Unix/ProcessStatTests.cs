using System.Globalization;
using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Tests;

public sealed class ProcessStatTests
{
    /// <summary>Each field holds its own number, and the name looks like the fields that follow it.</summary>
    [Theory]
    [InlineData("38", false)]
    [InlineData("-1", true)]
    public void Fields_are_counted_from_the_end_of_the_name(string field38, bool isThread)
    {
        string line = $"1 (a) R 7 (b) S {string.Join(' ', Enumerable.Range(4, 49))}\n".Replace(" 38 ", $" {field38} ");
        Assert.Equal(new ProcessStat(4, 22, isThread), ProcessStat.Parse(System.Text.Encoding.UTF8.GetBytes(line)));
    }

    [Theory]
    [InlineData("Z", "1", true)]
    [InlineData("Z", "2", false)]
    [InlineData("Z", "12", false)]
    [InlineData("T", "1", false)]
    public void A_process_has_exited_when_its_last_thread_has(string state, string threads, bool hasExited)
    {
        string line = $"1 (a) {state} {string.Join(' ', Enumerable.Range(4, 49))}\n".Replace(" 20 ", $" {threads} ");
        Assert.Equal(hasExited, ProcessStat.Parse(System.Text.Encoding.UTF8.GetBytes(line))?.HasExited);
    }

    [Fact]
    [NeedsLinux("/proc")]
    public void This_process_is_found_with_its_parent()
    {
        string parent = File.ReadLines("/proc/self/status").Single(static line => line.StartsWith("PPid:"))[5..];
        Assert.True(ProcessStat.IsOfThisNamespace);
        Assert.Contains(Environment.ProcessId, ProcessStat.AllIds());
        Assert.Equal(int.Parse(parent, CultureInfo.InvariantCulture), ProcessStat.Read(Environment.ProcessId)?.Parent);
    }

    [Fact]
    public void A_process_that_is_gone_is_null() => Assert.Null(ProcessStat.Read(int.MaxValue));
}
