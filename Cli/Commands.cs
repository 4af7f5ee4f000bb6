using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics.CodeAnalysis;
using Wetware.Cli.Access;
using Wetware.Cli.Administration;
using Wetware.Cli.Anchors;
using Wetware.Cli.Backups;
using Wetware.Cli.Blobs;
using Wetware.Cli.Configuration;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Crawling;
using Wetware.Cli.Demo;
using Wetware.Cli.Discovery;
using Wetware.Cli.Health;
using Wetware.Cli.Help;
using Wetware.Cli.Keys;
using Wetware.Cli.Locks;
using Wetware.Cli.Parsing;
using Wetware.Cli.Programs;
using Wetware.Cli.Queues;
using Wetware.Cli.Start;
using Wetware.Cli.Topics;
using Wetware.Core;

namespace Wetware.Cli;

/// <summary>The commands of ww. This is the only place where failures are converted to a line of text and an exit code.</summary>
internal static class Commands
{
    private const string Description = """
        ww: run, query and use a Wetware cluster.

        'ww COMMAND --help' explains a command. Results go to standard output, and errors and logs to standard error. Options can also be
        set in the environment (WW_JOIN, WW_NAMESPACE, WW_TIMEOUT), in a file or in a context.

        Exit codes: 0 done, 1 failed, 2 usage, 3 cannot connect, 4 not found, 5 no quorum, 6 undecided, 7 incomplete,
        130 interrupted, 141 output closed.
        """;

    private const string Nodes = "Run nodes";
    private const string Observe = "Observe a cluster";
    private const string Data = "Store and pass data";
    private const string Coordinate = "Coordinate processes";
    private const string Programs = "Run programs";
    private const string Crawl = "Crawl";
    private const string Operate = "Operate a cluster";
    private const string Access = "Control access";
    private const string Tools = "Tools";

    public static async Task<int> RunAsync(string[] args)
    {
        var (completion, parsed, path) = (default(Completion), default(ParseResult), "ww");
        try
        {
            ProcessText.RequireArguments(args);
            var root = Root(args, () => completion!);
            if (args is [var directive, ..] && directive.StartsWith("[suggest", StringComparison.Ordinal))
            {
                return await root.Parse(args).InvokeAsync().ConfigureAwait(false);
            }

            var reader = new WordReader(root, args);
            path = reader.Line.Path;
            var line = reader.Read();
            if (line.IsHelp)
            {
                return HelpCommand.Show(new ManualPage(path, line.Command), Tasks());
            }

            line.RefuseConflicts();
            parsed = line.Parse();
            UsageError.Require(parsed);
            line.Notes.ForEach(static note => Console.Error.WriteLine($"ww: {note}"));

            // The 'ww capnp' commands ignore the environment and the configuration file: their namespace option means a C# namespace, not
            // the name of a cluster.
            if (!line.Command.Parents.Any(static parent => parent.Name == "capnp"))
            {
                completion = Completion.Of(line, parsed, static () => [.. StartCommand.Create().Options, SharedOptions.Timeout()]);
                parsed = completion.Parsed;
                UsageError.Require(parsed, completion);
            }

            return await InvokeAsync(parsed).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
        catch (BrokenPipeException)
        {
            return ProgramOutput.BrokenPipeExit;
        }
        catch (UsageException failure)
        {
            return Complain($"{failure.Message} Try '{path} --help'.", ExitCode.Usage);
        }
        catch (WetwareOptionsException failure)
        {
            return Complain(UsageError.Explain(failure, parsed!, completion), ExitCode.Usage);
        }
        catch (Exception failure) when (Failures.Explain(failure) is { } line)
        {
            return Complain(line, parsed is null ? ExitCode.Failure : await Failures.CodeAsync(failure, parsed).ConfigureAwait(false));
        }
    }

    private static async Task<int> InvokeAsync(ParseResult parsed)
    {
        var stopsSlowly = parsed.CommandResult.Command is { Name: "start" or "demo" or "lock" or "bench" };
        using var interruption = new Interruption(stopsSlowly);
        var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
        InputFiles.Require(parsed.CommandResult);
        if (ConnectOptions.Of(parsed.CommandResult.Command) is not null)
        {
            WaitNotice.Enable(Console.IsErrorRedirected ? null : Console.Error);
        }

        if (RepeatedList.IsAsked(parsed))
        {
            return await RepeatedList.RunAsync(OnceAsync, interruption.Token).ConfigureAwait(false);
        }

        using var notice = WaitNotice.Begin(parsed.CommandResult);
        return await OnceAsync().ConfigureAwait(false);

        // Mark the command as blocking until its first await: up to there, it reads local files and ignores its cancellation token. The
        // mark lets a signal such as Ctrl+C end the process if such a read hangs.
        [SuppressMessage("Usage", "MA0100", Justification = "The scope ends at the first await on purpose.")]
        Task<int> OnceAsync()
        {
            using var blocking = Interruption.Blocking();
            return parsed.InvokeAsync(invocation, interruption.Token);
        }
    }

    /// <summary>
    /// Builds the root command. If the first argument names a command, only that one is created, because creating all would slow down each
    /// start.
    /// </summary>
    private static RootCommand Root(string[] args, Func<Completion> completion)
    {
        var (root, all) = (new RootCommand(Description) { Completion.FileOption }, All(completion));
        var named = Array.FindAll(all, entry => args.Length > 0 && entry.Word == args[0] && !entry.NeedsAll);
        foreach (var entry in named.Length > 0 || args is ["--version"] ? named : all)
        {
            var command = entry.Create();
            Invariant.Check(entry.Word == command.Name || command.Aliases.Contains(entry.Word));
            root.Add(command);
        }

        RepeatedList.AddTo(root);
        Guard(root);
        return root;
    }

    /// <summary>
    /// Makes all validators report a value that could not be parsed as a usage error. Reading such a value throws, which would look like a
    /// bug.
    /// </summary>
    private static void Guard(Command command)
    {
        Guard(command.Validators);
        foreach (var option in command.Options)
        {
            Guard(option.Validators);
        }

        foreach (var below in command.Subcommands)
        {
            Guard(below);
        }
    }

    private static void Guard<T>(List<Action<T>> validators)
        where T : SymbolResult
    {
        for (var i = 0; i < validators.Count; i++)
        {
            var validate = validators[i];
            validators[i] = result =>
            {
                try
                {
                    validate(result);
                }
                catch (InvalidOperationException failure)
                {
                    result.AddError(failure.Message);
                }
            };
        }
    }

    /// <summary>The headings of the top-level help, each with the names of its commands.</summary>
    private static ILookup<string, string> Tasks() => All(null!).ToLookup(static entry => entry.Task, static entry => entry.Word);

    private static Entry[] All(Func<Completion> completion) =>
        [
            new(Nodes, "start", StartCommand.Create),
            new(Nodes, "demo", DemoCommand.Create),
            new(Nodes, "config", () => ConfigCommand.Create(completion)),
            new(Nodes, "context", ContextCommand.Create),
            new(Observe, "ls", ListCommand.Create),
            new(Observe, "status", StatusCommand.Create),
            new(Observe, "health", HealthCommand.Create),
            new(Observe, "cluster", ClusterCommand.Create),
            new(Data, "queue", QueuesCommand.Create),
            new(Data, "recurring", RecurringCommand.Create),
            new(Data, "kv", KeyCommand.Create),
            new(Data, "blob", BlobCommand.Create),
            new(Data, "pub", PublishCommand.Create),
            new(Data, "sub", SubscribeCommand.Create),
            new(Coordinate, "lock", LockCommand.Create),
            new(Coordinate, "anchor", AnchorCommand.Create),
            new(Coordinate, "channel", ChannelCommand.Create),
            new(Coordinate, "provide", ProvideCommand.Create),
            new(Coordinate, "find", FindCommand.Create),
            new(Programs, "run", RunCommand.Create),
            new(Programs, "exec", ExecCommand.Create),
            new(Programs, "program", ProgramCommand.Create),
            new(Programs, "ps", ProcessesCommand.Create),
            new(Programs, "kill", KillCommand.Create),
            new(Programs, "registry", RegistryCommand.Create),
            new(Crawl, "crawl", CrawlCommand.Create),
            new(Crawl, "results", ResultsCommand.Create),
            new(Operate, "member", MemberCommand.Create),
            new(Operate, "group", GroupCommand.Create),
            new(Operate, "machine", MachineCommand.Create),
            new(Operate, "upgrade", UpgradeCommand.Create),
            new(Operate, "backup", BackupCommand.Create),
            new(Operate, "restore", RestoreCommand.Create),
            new(Operate, "verify", VerifyCommand.Create),
            new(Operate, "recover", RecoverCommand.Create),
            new(Access, "auth", AuthCommand.Create),
            new(Access, "policy", PolicyCommand.Create),
            new(Access, "whoami", WhoAmICommand.Create),
            new(Tools, "bench", Bench.BenchCommand.Create),
            new(Tools, "check", Histories.CheckCommand.Create),
            new(Tools, "capnp", Schemas.CapnpCommand.Create),
            new(Tools, "completion", CompletionCommand.Create, NeedsAll: true),
            new(Tools, "help", () => HelpCommand.Create(Tasks), NeedsAll: true),
        ];

    public static int Complain(string line, int code)
    {
        Console.Error.WriteLine(AnsiColors.Error("ww: ") + Printable.Of(line.ReplaceLineEndings(" ")));
        return code;
    }

    /// <summary>A command that is not created yet.</summary>
    /// <param name="Task">Its heading in the top-level help.</param>
    /// <param name="Word">Its name, or a shorter alias.</param>
    /// <param name="Create">Creates it.</param>
    /// <param name="NeedsAll">Whether it needs all other commands to be created, because it describes them.</param>
    private sealed record Entry(string Task, string Word, Func<Command> Create, bool NeedsAll = false);
}
