using Wetware.Cli;
using Wetware.Cli.Programs;

if (args is ["run", ..])
{
    RunCommand.WarmUp();
}

return await Commands.RunAsync(args).ConfigureAwait(false);
