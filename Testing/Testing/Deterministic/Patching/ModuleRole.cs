namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Why a module is patched.</summary>
internal enum ModuleRole
{
    /// <summary>It has targets of hooks.</summary>
    Hooked,

    /// <summary>It calls native code, which is only observed.</summary>
    Native,

    /// <summary>It is the user's own code. Its native calls and its static constructors are observed.</summary>
    Application,

    /// <summary>It has the scenario. The tasks that it drops are observed too.</summary>
    Scenario,
}
