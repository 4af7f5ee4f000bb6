namespace Wetware.Wasm;

/// <summary>Why a module was refused.</summary>
public enum ModuleFault
{
    /// <summary>The bytes are not a module.</summary>
    Malformed,

    /// <summary>The module breaks a validation rule.</summary>
    Invalid,

    /// <summary>The module exceeds a limit of <see cref="ModuleLimits"/>, or took too long to compile.</summary>
    LimitExceeded,
}
