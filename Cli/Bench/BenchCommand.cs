using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;

namespace Wetware.Cli.Bench;

/// <summary><c>ww bench</c>: loads a running cluster, and reports its rate and latency.</summary>
internal static class BenchCommand
{
    private const string Description =
        "Measure the rate and latency of a running cluster, with a queue or keys that it removes afterwards. "
        + "Exit code 7: it stopped early, to keep the cluster from an alarm.";

    public static Command Create()
    {
        var command = new Command("bench", Description);
        var options = new BenchOptions(command);
        var (json, report) = (
            SharedOptions.Json(),
            new Option<string?>("--report") { Description = "Also write this HTML page.", HelpName = "file" }
        );
        command.Add(json);
        command.Add(report);
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, interrupted) =>
            {
                // A closed terminal stops the run as Ctrl-C does, so that its data is removed.
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
                using var hangup = Hangup.Handle(stop.Cancel);
                var plan = options.Read(parsed);
                var page = parsed.GetValue(report) is { } path ? new BenchPage(path, plan) : null;
                var results = new List<BenchResult>();
                var refusal = await RunAsync(plan, connect.Read(parsed), results, stop.Token);
                foreach (var line in parsed.GetValue(json) ? results.Select(one => BenchText.Json(plan, one)) : BenchText.Of(plan, results))
                {
                    Console.WriteLine(line);
                }

                page?.Write(results, refusal);
                return refusal is null ? ExitCode.Success : Commands.Complain($"stopped early: {refusal}", ExitCode.Incomplete);
            }
        );
        return command;
    }

    /// <returns>Why the run has stopped early; null if it has not.</returns>
    private static async Task<string?> RunAsync(BenchPlan plan, Connector connector, List<BenchResult> results, CancellationToken stop)
    {
        await using var client = await connector.ConnectAsync(stop);

        // A consumer on the publisher's connection would get its leases with the publishes, unlike one in another process.
        await using var consumer = plan.Load == LoadKind.EndToEnd ? await connector.ConnectAsync(stop) : null;
        using var room = await RequestTimeout.WithinAsync(
            connector.Timeout,
            limit => ClusterRoom.MeasureAsync(client.Session, limit),
            stop
        );
        IBenchLoad load =
            plan.Load == LoadKind.Keys
                ? new KeyLoad(plan, client.Session.Keys.In(plan.Group), room)
                : new QueueLoad(plan, client.Session.Queues, consumer?.Session.Queues, room);
        try
        {
            var run = new BenchRun(plan, load, room, connector.Timeout);
            await RequestTimeout.WithinAsync(connector.Timeout, load.OpenAsync, stop);
            await run.RunAsync(results, stop);
            return room.Refusal;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            throw new CommandException($"{failure.Message}. This load needs {load.Rights}; --prefix chooses other names");
        }
        catch (Exception failure) when (failure is InvalidDataException or TimeoutException)
        {
            throw new CommandException(failure.Message);
        }
        finally
        {
            await RemoveAsync(load, plan);
        }
    }

    private static async Task RemoveAsync(IBenchLoad load, BenchPlan plan)
    {
        using var limit = new CancellationTokenSource(BenchLimits.RemovalMax);
        try
        {
            await load.RemoveAsync(limit.Token);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            var advice = plan.Load == LoadKind.Keys ? $"'ww kv ls {plan.Name}/' lists its keys" : $"run 'ww queue rm {plan.Name} --yes'";
            await Console.Error.WriteLineAsync(Printable.Of($"ww: the benchmark could not remove its data ({failure.Message}); {advice}"));
        }
    }
}
