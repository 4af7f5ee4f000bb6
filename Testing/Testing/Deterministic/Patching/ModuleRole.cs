namespace Wetware.Testing.Deterministic.Patching;

/// <summary>Why a module is patched.</summary>
internal enum ModuleRole
{
    /// <summary>It has targets of hooks.</summary>
    Hooked,

    /// <summary>It calls native code, which is only observed.</summary>
    Native,

    /// <summary>It has the scenario. Its native calls and the tasks that it drops are observed.</summary>
    Scenario,
}
