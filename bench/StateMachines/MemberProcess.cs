using System.Globalization;
using System.Text.Json;
using Wetware.Bench.Embedding;
using Wetware.Measuring.Loops;
using Wetware.Raft.Log;
using static System.FormattableString;

namespace Wetware.Bench.StateMachines;

/// <summary>
/// One of the three processes that replicate the state machine. It prints a line when it has started, answers each line of its input, and
/// exits when its input ends.
/// </summary>
internal static class MemberProcess
{
    /// <summary>A request that asks whether this member leads all three members. The answer is 1 or 0.</summary>
    public const string Leads = "leads";

    /// <summary>
    /// A request for the bytes that a command allocates, as measured by <see cref="AllocationMeter.MeasureRoundsAsync"/>. Its argument is
    /// True for a smoke run, and False for a full one.
    /// </summary>
    public const string Gate = "gate";

    /// <summary>A request, followed by the number of callers and the duration in milliseconds, for a <see cref="Round"/> as JSON.</summary>
    public const string Load = "load";

    public const int CommandBytes = 16;

    private const int GateCallers = 64;
    private const int GateCommands = 128 * GateCallers;

    public static async Task ServeAsync(IMember member)
    {
        var leading = member.LeadAsync();
        Console.WriteLine("started");
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
        {
            await (leading.IsCompleted ? leading : Task.CompletedTask);
            Console.WriteLine(
                line.Split(' ') switch
                {
                    [Leads] => leading.IsCompleted ? "1" : "0",
                    [Gate, var isSmoke] => Invariant($"{await GateAsync(member, bool.Parse(isSmoke))}"),
                    [Load, var callers, var time] => await LoadAsync(member, Number(callers), TimeSpan.FromMilliseconds(Number(time))),
                    _ => throw new InvalidDataException($"unknown request '{line}'"),
                }
            );
        }

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    private static async Task<double> GateAsync(IMember member, bool isSmoke)
    {
        // Fill the log's cache first. Until it is full, a node keeps every entry in memory, which would count as allocation.
        const int FillBytes = 256;
        await DriveAsync(member, GateCallers, static own => own * GateCallers * FillBytes < LogLimits.CacheBytesDefault, FillBytes);
        if (!isSmoke && member.CommandsUntilSteady > 0)
        {
            await DriveAsync(member, GateCallers, own => own * GateCallers < member.CommandsUntilSteady);
        }

        var windows = isSmoke ? AllocationMeter.SmokeWindows(GateCommands, GateCallers) : 1;
        return await AllocationMeter.MeasureRoundsAsync(GateCommands, windows, RunAsync, default);

        Task RunAsync(int count, Action done, CancellationToken _) => DriveAsync(member, GateCallers, own =>
            {
                done();
                return own < count / GateCallers;
            });
    }

    private static async Task<string> LoadAsync(IMember member, int callers, TimeSpan time)
    {
        var before = await member.CountAsync();
        var calls = Enumerable.Range(0, callers).Select(_ => member.NewCaller(new byte[CommandBytes])).ToArray();
        var allocated = AllocationMeter.Total;
        var round = await ClosedLoop.RunAsync(calls, time, CancellationToken.None) with
        {
            AllocatedBytes = AllocationMeter.Total - allocated,
        };
        var counted = await member.CountAsync() - before;
        return counted == round.Operations
            ? JsonSerializer.Serialize(round)
            : throw new InvalidOperationException($"{round.Operations} commands have returned, but the machine has counted {counted}");
    }

    /// <summary>Each caller executes commands while <c>goesOn</c> returns true for its own count so far. Returns the total count.</summary>
    private static async Task<long> DriveAsync(IMember member, int callers, Func<long, bool> goesOn, int commandBytes = CommandBytes)
    {
        return (await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => CallAsync(member.NewCaller(new byte[commandBytes]))))).Sum();

        async Task<long> CallAsync(Func<ValueTask> execute)
        {
            var count = 0L;
            do
            {
                await execute();
            } while (goesOn(++count));
            return count;
        }
    }
}
