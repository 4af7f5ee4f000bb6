namespace Wetware.Wasm;

/// <summary>Why a guest was stopped.</summary>
internal enum TrapKind
{
    /// <summary>The guest executed <c>unreachable</c>.</summary>
    Unreachable,

    /// <summary>A memory access, or the copy of a segment, exceeds the end of the memory.</summary>
    MemoryOutOfBounds,

    /// <summary>A table access, or the copy of a segment, exceeds the end of the table.</summary>
    TableOutOfBounds,

    /// <summary>The index of an indirect call exceeds the end of the table.</summary>
    UndefinedElement,

    /// <summary>The element of an indirect call is null.</summary>
    UninitializedElement,

    /// <summary>The target of an indirect call does not have the type that the call expects.</summary>
    IndirectCallTypeMismatch,

    /// <summary>An integer division by zero.</summary>
    IntegerDivideByZero,

    /// <summary>The result of a division or conversion does not fit.</summary>
    IntegerOverflow,

    /// <summary>A conversion of a NaN to an integer.</summary>
    InvalidConversionToInteger,

    /// <summary>The nested calls exceed the stack.</summary>
    CallStackExhausted,

    /// <summary>The host stopped the guest.</summary>
    Interrupted,

    /// <summary>The guest exceeded <see cref="StoreOptions.WallTimeMax"/>.</summary>
    TimeExhausted,

    /// <summary>The guest exceeded <see cref="StoreOptions.Fuel"/>.</summary>
    FuelExhausted,

    /// <summary>A trap of WebAssembly 3.0, such as a null reference or an exception that the guest did not catch.</summary>
    Other,
}
