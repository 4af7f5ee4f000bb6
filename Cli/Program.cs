using Wetware.Cli;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Programs;

if (OperatingSystem.IsWindows())
{
    WindowsConsole.Prepare();
}

TerminalWriter.Install();
if (args is ["run", ..])
{
    RunCommand.WarmUp();
}

return await Commands.RunAsync(args).ConfigureAwait(false);
