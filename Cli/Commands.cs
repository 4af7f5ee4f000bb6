using System.CommandLine;
using System.CommandLine.Help;
using Wetware.Cli.Configuration;
using Wetware.Cli.Help;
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
        var start = StartCommand.Create();
        var config = ConfigCommand.Create(() => completion!);
        var root = Root(start, config, args);
        RepeatedList.AddTo(root);
        var parsed = root.Parse(args);
        if (parsed.Action is not HelpAction && UsageError.Find(parsed) is { } error)
        {
            return Complain(error, ExitCode.Usage);
        }

        try
        {
            if (parsed.Action is not HelpAction)
            {
                completion = Completion.Of(args, parsed, [.. start.Options, SharedOptions.Timeout()]);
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
        if (parsed.Action is HelpAction || ConnectOptions.Of(parsed.CommandResult.Command) is null)
        {
            return await OnceAsync().ConfigureAwait(false);
        }

        // A missing input must not hide behind a failure to connect.
        var input = parsed.CommandResult.Command.Options.FirstOrDefault(static option => option.Name == "--file");
        if (input is not null && parsed.GetResult(input) is { Tokens: [{ Value: not "-" and var file }] } && !Path.Exists(file))
        {
            throw new FileNotFoundException(null, file);
        }

        WaitNotice.Enable();
        return await (RepeatedList.IsAsked(parsed) ? RepeatedList.RunAsync(OnceAsync, interruption.Token) : OnceAsync()).ConfigureAwait(
            false
        );

        Task<int> OnceAsync() => parsed.InvokeAsync(invocation, interruption.Token);
    }

    private static RootCommand Root(Command start, Command config, string[] args) =>
        new(Description)
        {
            Completion.FileOption,
            start,
            config,
            ContextCommand.Create(),
            ListCommand.Create(),
            ClusterCommand.Create(),
            StatusCommand.Create(),
            HealthCommand.Create(),
            MemberCommand.Create(),
            AuthCommand.Create(),
            PolicyCommand.Create(),
            WhoAmICommand.Create(),
            RecoverCommand.Create(),
            BackupCommand.Create(),
            RestoreCommand.Create(),
            VerifyCommand.Create(),
            CrawlCommand.Create(),
            ResultsCommand.Create(),
            RunCommand.Create(),
            ExecCommand.Create(),
            ProcessesCommand.Create(),
            KillCommand.Create(),
            RegistryCommand.Create(),
            BlobCommand.Create(),
            QueuesCommand.Create(),
            KeyCommand.Create(),
            PublishCommand.Create(),
            SubscribeCommand.Create(),
            AnchorCommand.Create(),
            ChannelCommand.Create(),
            ProvideCommand.Create(),
            FindCommand.Create(),
            Schemas.CapnpCommand.Create(args),
            DemoCommand.Create(),
            CompletionCommand.Create(),
            HelpCommand.Create(),
        };

    private static int Complain(string line, int code)
    {
        Console.Error.WriteLine(Paint.Error("ww: ") + line.ReplaceLineEndings(" "));
        return code;
    }
}
