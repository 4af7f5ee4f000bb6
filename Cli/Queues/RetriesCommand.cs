using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary>
/// <c>ww queue retries</c>: prints pending retries, runs some now, or gives them up. The action follows the queue's name, because as a
/// subcommand it would hide a queue with the name "run", and as an option the environment could set it.
/// </summary>
internal static class RetriesCommand
{
    private const string Run = "run";
    private const string GiveUp = "give-up";

    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var verb = new Argument<string?>("action")
        {
            Description = $"'{Run}' ends the delay of some retries now, and '{GiveUp}' makes them dead letters. [default: print all]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var offsets = new Argument<ulong[]>("offset")
        {
            Description = "The messages for the action. If one of them awaits no retry, nothing changes.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command(
            "retries",
            "Print the messages that have failed and get another attempt, run some now, or give them up. Offsets and causes go to standard error."
        )
        {
            queue,
            verb,
            offsets,
        };
        command.Validators.Add(given =>
        {
            if (given.GetResult(verb) is not { Tokens: [var word] })
            {
                return;
            }

            if (word.Value is not (Run or GiveUp))
            {
                given.AddError($"The action must be '{Run}' or '{GiveUp}', not '{Printable.Of(word.Value)}'.");
            }
            else if (given.GetResult(offsets) is not { Tokens.Count: > 0 })
            {
                given.AddError($"'{word.Value}' needs the offsets of the messages.");
            }
        });
        var listing = new FailureListing(command);
        var change = new ChangeOptions(command, listing.Result);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            if (parsed.GetValue(verb) is not { } word)
            {
                await listing.PrintAsync(
                    parsed,
                    found,
                    (part, limit) => queues.DeadLettersOf(part).ListPendingRetriesAsync(limit),
                    timeout,
                    stop
                );
                return;
            }

            var only = QueuesCommand.Only(found);
            var named = parsed.GetValue(offsets)!;
            var givesUp = word == GiveUp;
            if (await change.ShowIfDryAsync(parsed, limit => PendingRetries.AssessAsync(only, named, givesUp, limit), timeout, stop))
            {
                var count = await PendingRetries.EndAsync(only, named, givesUp, stop);
                var done = givesUp ? "given up" : "due now";
                listing.Result.Print(parsed, new { queue = found.Name, messages = count }, $"{done}: {count} messages");
            }
        });
    }
}
