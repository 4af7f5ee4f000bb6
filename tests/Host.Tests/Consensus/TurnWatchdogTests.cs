using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Host.Consensus.Alarms;

namespace Wetware.Host.Tests.Consensus;

public sealed class TurnWatchdogTests
{
    /// <summary>
    /// In the steps, "(" begins a turn (one iteration of the Raft loop), ")" ends it, and "." is a check by the watchdog.
    /// </summary>
    [Theory]
    [InlineData("(...", true)]
    [InlineData("(.....", true)]
    [InlineData("(...)(...", true)]
    [InlineData("(..", false)]
    [InlineData("().....", false)]
    [InlineData("(..)(..)(..", false)]
    [InlineData("(...)", false)]
    [InlineData("(...)(", false)]
    public void Only_a_turn_that_outlasts_three_checks_is_blocked_and_only_until_it_ends(string steps, bool isBlocked)
    {
        var watchdog = new TurnWatchdog(NullLogger.Instance);
        foreach (var step in steps)
        {
            Action act = step switch
            {
                '(' => watchdog.BeginTurn,
                ')' => watchdog.EndTurn,
                _ => watchdog.Check,
            };
            act();
        }

        Assert.Equal(isBlocked, watchdog.IsBlocked);
    }
}
