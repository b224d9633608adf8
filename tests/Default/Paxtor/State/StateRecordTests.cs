using Paxtor.State;

namespace Paxtor.Tests.State;

public sealed class StateRecordTests
{
    /// <summary>
    /// A full store refuses a record that becomes longer, so no reminder could be completed any more.
    /// </summary>
    [Fact]
    public void SameState_HasTheSameLength_WhateverTheOwnerAndTheNumberOfSaves()
    {
        StateRecord record = new() { Class = "ledger.v1", Value = new byte[100] };
        int bytes = record.Encode().Length;
        foreach (long number in (long[])[1, 127, 128, 1L << 40, long.MaxValue])
        {
            byte[] encoded = (record with { Number = number, Token = number }).Encode();
            Assert.Equal(bytes, encoded.Length);
            Assert.Equal((number, number), (StateRecord.Decode(encoded).Number, StateRecord.Decode(encoded).Token));
        }
    }

    /// <summary>
    /// Otherwise, a full store would refuse to record that a run has returned, and it would be repeated.
    /// </summary>
    [Fact]
    public void RunThatReturns_DoesNotMakeTheRecordLonger()
    {
        DateTimeOffset now = new(2026, 12, 24, 7, 0, 0, TimeSpan.Zero);
        RunRecord seen = new(Schedule.Every(TimeSpan.FromHours(1)), now);
        RunRecord begun = seen with { Begun = now };
        RunRecord ended = begun with { Ended = now.AddMinutes(1) };
        Assert.Equal(seen.Encode().Length, begun.Encode().Length);
        Assert.Equal(begun.Encode().Length, ended.Encode().Length);
        Assert.All([seen, begun, ended], static r => Assert.Equal(r, RunRecord.Decode(r.Encode())));
    }
}
