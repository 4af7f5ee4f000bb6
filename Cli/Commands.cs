using System.CommandLine;
using System.CommandLine.Help;
using Wetware.Cli.Configuration;
using Wetware.Core;

namespace Wetware.Cli;

/// <summary>The commands of ww. This is the only place where failures are converted to a line of text and an exit code.</summary>
internal static class Commands
{
    private const string Description = """
        ww: run, query and use a Wetware cluster.

        Results go to standard output, complaints and logs to standard error. Exit codes: 0 done, 1 failed, 2 the command line or an
        option cannot work, 130 interrupted. Options may also stand in the environment (WW_JOIN, WW_NAMESPACE, WW_TIMEOUT) or in a file.
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        Completion? completion = null;
        var start = StartCommand.Create();
        var config = ConfigCommand.Create(() => completion!);
        var parsed = Root(start, config, args).Parse(args);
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

            using var interruption = new Interruption();
            var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            return await parsed.InvokeAsync(invocation, interruption.Token).ConfigureAwait(false);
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
            return Complain(line, ExitCode.Failure);
        }
    }

    private static RootCommand Root(Command start, Command config, string[] args) =>
        new(Description)
        {
            Completion.FileOption,
            start,
            config,
            ListCommand.Create(),
            ClusterCommand.Create(),
            StatusCommand.Create(),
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
            CancelCommand.Create(),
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
        };

    private static int Complain(string line, int code)
    {
        Console.Error.WriteLine("ww: " + line.ReplaceLineEndings(" "));
        return code;
    }
}
