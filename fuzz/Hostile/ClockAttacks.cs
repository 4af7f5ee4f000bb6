using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Hostile;

/// <summary>Wrong clocks: of a member, and of clients.</summary>
internal static class ClockAttacks
{
    private static readonly string[] s_offsets = ["+40m", "-40m", "+3d", "-3d", "+400d", "+0"];
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>The clock attacks; none if this computer cannot give a process its own clock.</summary>
    /// <param name="member">A member's host, whose clock can be set.</param>
    public static IEnumerable<Attack> All(RealHost member) =>
        !RealHost.HasClocks
            ? []
            : [new("clock.member", (_, random, end) => SetClockAsync(member, random, end)), new("clock.client", ConsumeAsync)];

    private static async Task SetClockAsync(RealHost member, Prng random, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            member.SetClock(s_offsets[random.Below((ulong)s_offsets.Length)]);
            await Task.Delay(s_pause, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        member.SetClock("+0");
    }

    /// <summary>Runs <c>ww</c> clients that publish, consume and list nodes, each with a random clock offset.</summary>
    private static async Task ConsumeAsync(string address, Prng random, CancellationToken end)
    {
        string[][] commands =
        [
            ["queue", "publish", "late", "tea"],
            ["queue", "consume", "late", "--count", "1"],
            ["ls"],
        ];
        while (!end.IsCancellationRequested)
        {
            var command = commands[random.Below((ulong)commands.Length)];
            var start = ChildProcess.Describe(WwCommand.Program[0], [.. WwCommand.Program[1..], .. command, "--join", address]);
            RealHost.GiveClock(start, s_offsets[random.Below((ulong)s_offsets.Length)]);
            await ChildProcess.RunAsync(start, end).ConfigureAwait(false);
        }
    }
}
