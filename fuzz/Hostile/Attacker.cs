using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// The process that runs the attacks over the network. A real attacker has a host of its own. So this one shares no threads and no heap
/// with the honest clients, and on Linux it gets only the processor time that they and the nodes leave.
/// </summary>
internal sealed class Attacker : IDisposable
{
    private const string Word = "attacker";

    /// <summary>How long an attack may overrun its duration before the process counts as hung.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(60);

    private readonly Process _process;

    /// <summary>Starts the process. It ends with its standard input, so it does not outlive this one.</summary>
    public Attacker()
    {
        string[] self = ["dotnet", typeof(Attacker).Assembly.Location, "hostile", Word];
        var command = OperatingSystem.IsLinux() ? ["chrt", "--idle", "0", .. self] : self;
        var start = ChildProcess.Describe(command[0], command[1..], Pipes.Input | Pipes.Output);
        _process = ChildProcess.Start(start);
    }

    /// <summary>The attacks that it knows.</summary>
    public static Attack[] All { get; } = [.. RpcAttacks.All, .. LineAttacks.All, .. GossipAttacks.All, .. ForgedMessages.All];

    /// <summary>The entry of the process: it runs the attacks of each line of its input, and answers with an empty line.</summary>
    public static Command Command()
    {
        var command = new Command(Word) { Hidden = true };
        command.SetAction(
            static async (_, cancellationToken) =>
            {
                while (
                    (await Console.In.ReadLineAsync(cancellationToken))?.Split(' ') is [var address, var seed, var seconds, .. var names]
                )
                {
                    using var limit = new CancellationTokenSource(
                        TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture))
                    );
                    var random = new Prng(ulong.Parse(seed, CultureInfo.InvariantCulture));
                    await Attack.RunAllAsync(names.Select(static name => All.First(one => one.Name == name)), address, random, limit.Token);
                    Console.WriteLine();
                }
            }
        );
        return command;
    }

    /// <summary>Runs attacks at once, and waits for their end.</summary>
    /// <exception cref="ProcessFailure">The process has ended, or hangs.</exception>
    public async Task RunAsync(IEnumerable<Attack> attacks, string address, ulong seed, TimeSpan time, CancellationToken end)
    {
        var names = attacks.Select(static attack => " " + attack.Name);
        var order = string.Create(CultureInfo.InvariantCulture, $"{address} {seed} {time.TotalSeconds}{string.Concat(names)}");
        try
        {
            await _process.StandardInput.WriteLineAsync(order);
            _ = await _process.StandardOutput.ReadLineAsync(end).AsTask().WaitAsync(time + s_grace, end)
                ?? throw new EndOfStreamException();
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            throw new ProcessFailure($"the attacker has not completed '{order}': {failure.Message}");
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
