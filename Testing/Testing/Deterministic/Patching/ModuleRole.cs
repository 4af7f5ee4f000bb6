namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Why a module is patched.</summary>
internal enum ModuleRole
{
    /// <summary>The module contains methods that are hooked.</summary>
    Hooked,

    /// <summary>It calls native code, which is only observed.</summary>
    Native,

    /// <summary>It is the user's own code. Its native calls and its static constructors are observed.</summary>
    Application,

    /// <summary>
    /// The module contains the scenario. It is patched like the application, and the tasks that it discards are observed too.
    /// </summary>
    Scenario,
}
