using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// WASI preview 1 for one guest, and Wetware's socket functions (the import module "ww") if there is a socket. Pass it to an instance with
/// <see cref="Define"/>, run the instance with <see cref="Run"/>, and dispose this object, which closes the guest's open descriptors.
/// </summary>
internal sealed class WasiProcess : IDisposable
{
    /// <summary>The name of the module from which guests import the functions of WASI preview 1.</summary>
    public const string ModuleName = "wasi_snapshot_preview1";

    /// <summary>The descriptor of the first preopened folder.</summary>
    public const int FirstPreopen = 3;

    /// <summary>
    /// The descriptor of the socket behind the import module "ww". It is far above those of the preopened folders, because C libraries find
    /// the folders by probing consecutive descriptors from 3 on.
    /// </summary>
    public const int SocketDescriptorNumber = 1000;

    /// <summary>The maximum length of a path in bytes.</summary>
    internal const int PathBytesMax = 4096;

    private readonly DescriptorTable _descriptors;

    /// <summary>Prepares the resources in the options.</summary>
    public WasiProcess(WasiOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Options = options;
        options.Validate();
        _descriptors = new DescriptorTable(options.DescriptorsMax);
        _descriptors.Set(0, new InputDescriptor(options.Input, options.BlocksInStreams));
        _descriptors.Set(1, new OutputDescriptor(options.Output, options.BlocksInStreams));
        _descriptors.Set(2, new OutputDescriptor(options.Error, options.BlocksInStreams));
        for (var i = 0; i < options.Preopens.Count; i++)
        {
            var preopen = options.Preopens[i];
            _descriptors.Set(
                FirstPreopen + i,
                new DirectoryDescriptor(RootFolder.At(preopen.HostPath), [], preopen.Writable, preopen.GuestPath)
                {
                    Rights = preopen.Writable ? Rights.Folder : Rights.ReadOnlyFolder,
                    // Make all rights inheritable even in a read-only folder. Otherwise a C library that opens a file for writing would
                    // silently leave the write right out of its request, and the later write would fail instead of the open.
                    Inheriting = Rights.All,
                    Quota = preopen.Quota,
                }
            );
        }

        if (options.Socket is { } socket)
        {
            _descriptors.Set(SocketDescriptorNumber, new SocketDescriptor(socket));
        }
    }

    internal WasiOptions Options { get; }

    /// <summary>Adds the functions of preview 1, and those of "ww" if there is a socket.</summary>
    public Imports Define(Imports imports)
    {
        ArgumentNullException.ThrowIfNull(imports);
        imports.WasiOptions = Options;
        var clocks = new Clocks(Options.Clock);
        new EnvironmentFunctions(Options, clocks).Define(imports);
        new DescriptorFunctions(_descriptors, clocks).Define(imports);
        new TransferFunctions(_descriptors).Define(imports);
        new PathFunctions(_descriptors, clocks).Define(imports);
        new PollFunctions(_descriptors, clocks).Define(imports);
        if (Options.Socket is not null)
        {
            new SocketFunctions(_descriptors).Define(imports);
        }

        return imports;
    }

    /// <summary>Runs a program's <c>_start</c> and returns its exit code.</summary>
    /// <exception cref="ArgumentException">The instance exports no <c>_start</c>.</exception>
    /// <exception cref="TrapException">The guest trapped or was stopped.</exception>
    public static uint Run(IInstance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);

        // Instantiation touches more stack than most programs need. Release those pages, because thousands of programs may be waiting at
        // once.
        GuestThread.TrimStack();
        try
        {
            instance.Call("_start");
            return 0;
        }
        catch (WasiExitException exit)
        {
            return exit.Code;
        }
        catch (OperationCanceledException) when (instance.Store.Stopping.IsCancellationRequested)
        {
            // A host function was waiting when the guest was stopped.
            throw instance.Store.StoppedTrap();
        }
    }

    /// <summary>Closes all descriptors.</summary>
    public void Dispose() => _descriptors.CloseAll();
}
