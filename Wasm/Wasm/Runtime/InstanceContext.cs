namespace Wetware.Wasm.Runtime;

/// <summary>
/// The first argument of all emitted code: the state of an instance that functions use directly. Emitted code reads the public fields by
/// name. The store's thread writes them, except for <see cref="Interrupt"/>, <see cref="MustYield"/> and <see cref="StackLimit"/>.
/// </summary>
internal unsafe class InstanceContext
{
    /// <summary>Where memory 0 begins.</summary>
    public byte* MemoryBase;

    /// <summary>
    /// The bitwise complement of memory 0's size. Invariant: adding the end address of an access overflows 64 bits exactly if the access is
    /// out of bounds.
    /// </summary>
    public ulong MemoryBias = ulong.MaxValue;

    /// <summary>
    /// The lowest address at which a frame may start. It is raised to the top of the address space to stop or preempt the guest at its next
    /// call.
    /// </summary>
    public nuint StackLimit = nuint.MaxValue;

    /// <summary>Not 0 if the guest must stop at its next loop iteration or call.</summary>
    public int Interrupt;

    /// <summary>Whether the guest is stopped or has lost its time slice. Loops read it.</summary>
    public bool MustYield;

    /// <summary>Slots of 16 bytes for the numeric globals that the module defines.</summary>
    public byte* Globals;

    /// <summary>The slots of all globals, including imported ones, by index.</summary>
    public byte** GlobalSlots;

    /// <summary>The buffer in which a function with several results returns all but the first. All instances of a store share it.</summary>
    public byte* Results;

    /// <summary>As <see cref="Results"/>, for references.</summary>
    public object?[] ReferenceResults = [];

    /// <summary>All globals, by index. Emitted code uses this array only for those with reference types.</summary>
    public Global[] ReferenceGlobals = [];

    /// <summary>The imported functions.</summary>
    public FuncRef[] Imports = [];

    /// <summary>All tables. The first one is also in <see cref="Table0"/>.</summary>
    public Table[] Tables = [];

    public Table? Table0;

    public Fuel Fuel = Fuel.Unlimited;

    // Constants that are hidden from the JIT. It would remove an addition of zero or a multiplication by one, although they change a
    // signalling NaN.
    public float SingleZero;
    public float SingleMinusZero = -0.0f;
    public float SingleOne = 1;
    public float SingleMinusOne = -1;
    public double DoubleZero;
    public double DoubleMinusZero = -0.0;
    public double DoubleOne = 1;
    public double DoubleMinusOne = -1;

    /// <summary>Zero, hidden from the JIT, which miscompiles rotations that are compared with a known zero.</summary>
    public long Zero;

    /// <summary>All memories. <see cref="MemoryBase"/> points to the first one.</summary>
    public Memory[] Memories = [];

    public Tag[] Tags = [];

    /// <summary>
    /// The guest exception for which the running function is searching for a handler. Invariant: it is null again before the guest's next
    /// instruction runs.
    /// </summary>
    public Thrown? Thrown;

    /// <summary>Keeps the targets of <see cref="Globals"/> and <see cref="GlobalSlots"/> alive.</summary>
    public (byte[] Slots, nint[] Addresses) Pinned;

    /// <summary>The instance of this context; null for a host function's.</summary>
    public Instance? Instance;

    /// <summary>The store of the instance; null in the dummy context with which a function's frame size is measured.</summary>
    public Store? Store;

    /// <summary>
    /// The stack address just below the frame that last returned because the guest was stopped. It is used to measure frame sizes.
    /// </summary>
    public nuint StoppedAt;

    /// <summary>Whether the module was compiled to count fuel.</summary>
    public bool CountsFuel;
}
