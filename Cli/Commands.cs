using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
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

        Results go to standard output, complaints and logs to standard error. Options may also stand in the environment (WW_JOIN,
        WW_NAMESPACE, WW_TIMEOUT), in a file or in a context.

        Exit codes: 0 done, 1 failed, 2 usage, 3 cannot connect, 4 not found, 5 no quorum, 130 interrupted.
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        Completion? completion = null;
        var parsed = Root(args, () => completion!).Parse(args);
        if (parsed.Action is not HelpAction && UsageError.Find(parsed) is { } error)
        {
            return Complain(error, ExitCode.Usage);
        }

        try
        {
            // The configuration of a cluster does not apply to the tools for schemas, whose namespace is that of C#.
            if (parsed.Action is not HelpAction && !parsed.CommandResult.Command.Parents.Any(static parent => parent.Name == "capnp"))
            {
                completion = Completion.Of(args, parsed, static () => [.. StartCommand.Create().Options, SharedOptions.Timeout()]);
                parsed = completion.Parsed;
                if (UsageError.Find(parsed, completion) is { } misconfigured)
                {
                    return Complain(misconfigured, ExitCode.Usage);
                }
            }

            return await InvokeAsync(parsed).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
        catch (WetwareOptionsException failure)
        {
            return Complain(UsageError.Explain(failure, parsed, completion), ExitCode.Usage);
        }
        catch (Exception failure) when (Failures.Explain(failure) is { } line)
        {
            return Complain(line, await Failures.CodeAsync(failure, parsed).ConfigureAwait(false));
        }
    }

    private static async Task<int> InvokeAsync(ParseResult parsed)
    {
        using var interruption = new Interruption();
        var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
        if (parsed.Action is HelpAction)
        {
            return HelpCommand.Show(parsed);
        }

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

        Task<int> OnceAsync() => parsed.InvokeAsync(invocation, interruption.Token);
    }

    /// <summary>Creates only the command that the first argument names, if it names one. All of them would slow down each start.</summary>
    private static RootCommand Root(string[] args, Func<Completion> completion)
    {
        var (root, all) = (new RootCommand(Description) { Completion.FileOption }, All(completion));
        var named = Array.FindAll(all, entry => args.Length > 0 && entry.Word == args[0]);
        foreach (var entry in named.Length > 0 || args is ["--version"] ? named : all)
        {
            var command = entry.Create();
            Invariant.Check(entry.Word is null || entry.Word == command.Name || command.Aliases.Contains(entry.Word));
            root.Add(command);
        }

        RepeatedList.AddTo(root);
        Guard(root);
        return root;
    }

    /// <summary>A validator throws if it reads a value that could not be parsed. That is an error of usage, and no bug.</summary>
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

    private static Entry[] All(Func<Completion> completion) =>
        [
            new("start", StartCommand.Create),
            new("config", () => ConfigCommand.Create(completion)),
            new("context", ContextCommand.Create),
            new("ls", ListCommand.Create),
            new("cluster", ClusterCommand.Create),
            new("status", StatusCommand.Create),
            new("health", HealthCommand.Create),
            new("member", MemberCommand.Create),
            new("group", GroupCommand.Create),
            new("upgrade", UpgradeCommand.Create),
            new("auth", AuthCommand.Create),
            new("policy", PolicyCommand.Create),
            new("whoami", WhoAmICommand.Create),
            new("recover", RecoverCommand.Create),
            new("backup", BackupCommand.Create),
            new("restore", RestoreCommand.Create),
            new("verify", VerifyCommand.Create),
            new("crawl", CrawlCommand.Create),
            new("cancel", CrawlControls.HiddenCancel),
            new("results", ResultsCommand.Create),
            new("run", RunCommand.Create),
            new("exec", ExecCommand.Create),
            new("ps", ProcessesCommand.Create),
            new("kill", KillCommand.Create),
            new("registry", RegistryCommand.Create),
            new("blob", BlobCommand.Create),
            new("queue", QueuesCommand.Create),
            new("kv", KeyCommand.Create),
            new("pub", PublishCommand.Create),
            new("sub", SubscribeCommand.Create),
            new("anchor", AnchorCommand.Create),
            new("channel", ChannelCommand.Create),
            new("provide", ProvideCommand.Create),
            new("find", FindCommand.Create),
            new("capnp", Schemas.CapnpCommand.Create),
            new("demo", DemoCommand.Create),
            new(null, CompletionCommand.Create),
            new(null, HelpCommand.Create),
        ];

    public static int Complain(string line, int code)
    {
        Console.Error.WriteLine(AnsiColors.Error("ww: ") + line.ReplaceLineEndings(" "));
        return code;
    }

    /// <summary>A command that is not created yet.</summary>
    /// <param name="Word">Its name; null if it describes the others, and so needs them all.</param>
    /// <param name="Create">Creates it.</param>
    private sealed record Entry(string? Word, Func<Command> Create);
}
