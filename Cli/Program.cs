using Wetware.Cli;

if (args is ["run", ..])
{
    RunCommand.WarmUp();
}

return await Commands.RunAsync(args).ConfigureAwait(false);
