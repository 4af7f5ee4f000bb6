namespace Wetware.Wasm;

/// <summary>A module that an <see cref="IEngine"/> has compiled. Its instances share the code. Safe for concurrent use.</summary>
internal interface IModule
{
    /// <summary>The imports that an instance needs, in order.</summary>
    IEnumerable<(string Module, string Name, ExternKind Kind)> Imports { get; }

    /// <summary>The estimated memory of the loaded module in bytes, including its code.</summary>
    long SizeBytes { get; }

    /// <summary>The type of an exported function; null if there is none that the host can call.</summary>
    FunctionType? TypeOf(string export);

    /// <summary>Creates an instance, which lives as long as its store, and runs the module's start function.</summary>
    /// <param name="store">The store that owns the instance, applies its limits and can stop it.</param>
    /// <param name="imports">
    /// Every engine supports host functions with numeric parameters and results. The managed (IL) engine supports all kinds of imports.
    /// </param>
    /// <exception cref="LinkException">An import is missing or of another type, or a limit is reached.</exception>
    /// <exception cref="TrapException">
    /// A data or element segment does not fit into its memory or table, or the start function trapped.
    /// </exception>
    IInstance Instantiate(Store store, Imports imports);
}
