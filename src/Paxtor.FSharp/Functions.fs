namespace Paxtor.FSharp

open System
open System.Buffers
open System.Collections.Concurrent
open System.Collections.Generic
open System.IO
open System.Linq
open System.Reflection
open System.Reflection.Emit
open System.Runtime.CompilerServices
open System.Runtime.Loader
open System.Threading.Tasks
open global.Paxtor

/// Writes and reads values of a type that is known only at run time. Null, which also stands for None and unit, is
/// written as nothing.
[<AbstractClass>]
type internal Value() =
    abstract Check: unit -> unit
    abstract Write: obj -> byte[]
    abstract Read: byte[] -> obj

    static member Of(declared: Type) =
        Activator.CreateInstance(typedefof<Value<_>>.MakeGenericType declared) :?> Value

and internal Value<'T>() =
    inherit Value()

    static let isPlain = typeof<'T> = typeof<unit> || typeof<'T> = typeof<byte[]>

    override _.Check() =
        if not isPlain then
            Paxtor.serializer.Check typeof<'T>

    override _.Write value =
        match value with
        | null -> [||]
        | :? (byte[]) as bytes when isPlain -> bytes
        | _ ->
            let buffer = ArrayBufferWriter<byte>()
            Paxtor.serializer.Serialize(buffer, (value :?> 'T))
            buffer.WrittenSpan.ToArray()

    override _.Read bytes =
        if isPlain && typeof<'T> = typeof<byte[]> then box bytes
        elif bytes.Length = 0 then null
        else box (Paxtor.serializer.Deserialize<'T>(ReadOnlySpan bytes))

/// Finds the top-level values of the program's last file that a function uses. Without an [<EntryPoint>], the program's
/// start computes them, and it does not run on workers. So they are sent. All other top-level values are computed where
/// they are used.
module internal TopLevelValues =
    let private known = ConcurrentDictionary<Type, FieldInfo[]>()

    let private operands =
        dict
            [
                for field in typeof<OpCodes>.GetFields(BindingFlags.Public ||| BindingFlags.Static) do
                    let code = field.GetValue null :?> OpCode
                    uint16 code.Value, code.OperandType
            ]

    /// The metadata tokens in the code of a method.
    let private tokensIn (code: byte[]) =
        let tokens = ResizeArray()
        let mutable at = 0

        while at < code.Length do
            let isLong = code[at] = 0xFEuy
            let instruction = if isLong then 0xFE00us ||| uint16 code[at + 1] else uint16 code[at]
            at <- at + if isLong then 2 else 1

            at <-
                at
                + match operands[instruction] with
                  | OperandType.InlineNone -> 0
                  | OperandType.ShortInlineBrTarget
                  | OperandType.ShortInlineI
                  | OperandType.ShortInlineVar -> 1
                  | OperandType.InlineVar -> 2
                  | OperandType.InlineI8
                  | OperandType.InlineR -> 8
                  | OperandType.InlineSwitch -> 4 + 4 * BitConverter.ToInt32(code, at)
                  | OperandType.InlineField
                  | OperandType.InlineMethod
                  | OperandType.InlineTok
                  | OperandType.InlineType ->
                      tokens.Add(BitConverter.ToInt32(code, at))
                      4
                  | _ -> 4

        tokens

    let private membersIn (code: MethodBase) : seq<MemberInfo> =
        match code.GetMethodBody() with
        | null -> []
        | body ->
            let ofType = if code.DeclaringType.IsGenericType then code.DeclaringType.GetGenericArguments() else null
            let ofMethod = if code.IsGenericMethod then code.GetGenericArguments() else null

            tokensIn (body.GetILAsByteArray())
            |> Seq.map (fun token -> code.Module.ResolveMember(token, ofType, ofMethod))

    let private find (work: Type) =
        let start = work.Assembly.EntryPoint

        if isNull start || start.Name <> "main@" then
            [||]
        else
            let seen = HashSet<MemberInfo>()
            let waiting = Stack<MemberInfo> [ work :> MemberInfo ]

            while waiting.Count > 0 do
                let next = waiting.Pop()

                if next.Module = work.Module && seen.Add next then
                    match next with
                    | :? Type as made ->
                        let all = BindingFlags.DeclaredOnly ||| BindingFlags.Public ||| BindingFlags.NonPublic
                        made.GetMethods(all ||| BindingFlags.Instance) |> Seq.iter waiting.Push
                    | :? MethodBase as code ->
                        if code.IsConstructor then
                            waiting.Push code.DeclaringType

                        membersIn code |> Seq.iter waiting.Push
                    | _ -> ()

            seen.OfType<FieldInfo>()
            |> Seq.filter (fun field -> field.DeclaringType = start.DeclaringType)
            |> Seq.toArray

    let usedBy (work: Type) = known.GetOrAdd(work, find)

/// What a function consists of. A function is an object of a class that the compiler has made. Workers have that class
/// with the rest of the program's code. The values that the function uses are the fields of the object.
module internal Parts =
    let isFunction (value: obj) =
        let rec derives (candidate: Type) =
            not (isNull candidate)
            && (candidate.IsGenericType && candidate.GetGenericTypeDefinition() = typedefof<obj -> obj>
                || derives candidate.BaseType)

        // Debug builds keep a local generic function as an object: one that specializes it, or, if it has subtype
        // constraints, one of a plain class.
        let made = value.GetType()

        derives made
        || (value :? FSharpTypeFunc)
        || (made.Name.Contains '@' && made.GetRuntimeMethods() |> Seq.exists (fun m -> m.Name = "DirectInvoke"))

    let fieldsOf (made: Type) =
        made.GetFields(BindingFlags.Instance ||| BindingFlags.Public ||| BindingFlags.NonPublic)
        |> Array.sortBy _.MetadataToken

    /// Finds a type of the program. On workers, its assemblies are in a context of their own.
    let typeOf (name: string) =
        let context = AssemblyLoadContext.GetLoadContext(typeof<Value>.Assembly)
        Type.GetType(name, (fun assembly -> context.LoadFromAssemblyName assembly), null, true)

/// Writes one value, which may be a function. Functions that call each other are fields of each other. So each is
/// written once.
type internal PartWriter(used: ResizeArray<FieldInfo>) =
    let stream = new MemoryStream()
    let writer = new BinaryWriter(stream)
    let written = ResizeArray<obj>()
    let maxDepth = 1000
    let mutable depth = 0

    let cannotSend (name: string) reason remedy cause =
        let name = name.Split('@')[0]
        raise (JobCaptureException($"The function captures '{name}', which cannot be sent: {reason} {remedy}", cause))

    member this.Write(name: string, declared: Type, value: obj) =
        if isNull value then
            writer.Write 0uy
        elif Parts.isFunction value then
            match written.IndexOf value with
            | -1 ->
                writer.Write 1uy
                this.WriteFunction value
            | index ->
                writer.Write 2uy
                writer.Write index
        elif declared.IsGenericType && declared.GetGenericTypeDefinition() = typedefof<_ ref> then
            cannotSend name "changes made to it on a worker would be lost." "Return the value instead." null
        else
            let bytes =
                try
                    let codec = Value.Of declared
                    codec.Check()
                    codec.Write value
                with e ->
                    cannotSend name e.Message "Copy the data that the function needs into a separate value." e

            writer.Write 3uy
            writer.Write bytes.Length
            writer.Write bytes

    member private this.WriteFunction work =
        let made = work.GetType()

        if made.Assembly.IsDynamic then
            let remedy = "Move it to a project, or to a library that the script references."
            raise (JobCaptureException $"Workers cannot load a function defined in F# Interactive. {remedy}")

        if depth >= maxDepth || not (RuntimeHelpers.TryEnsureSufficientExecutionStack()) then
            let remedy = "Loop over a list of values instead of composing a function for each."
            raise (JobCaptureException $"The function nests functions more than {depth} levels deep. {remedy}")

        depth <- depth + 1
        written.Add work
        TopLevelValues.usedBy made |> Seq.filter (used.Contains >> not) |> Seq.toArray |> used.AddRange
        writer.Write made.AssemblyQualifiedName
        writer.Write(made.Module.ModuleVersionId.ToByteArray())

        for field in Parts.fieldsOf made do
            this.Write(field.Name, field.FieldType, field.GetValue work)

        depth <- depth - 1

    member _.Bytes =
        writer.Flush()
        stream.ToArray()

/// Reads what PartWriter wrote.
type internal PartReader(bytes: byte[]) =
    let reader = new BinaryReader(new MemoryStream(bytes))
    let made = ResizeArray<obj>()

    member this.Read(declared: Type) : obj =
        match reader.ReadByte() with
        | 0uy -> null
        | 1uy -> this.ReadFunction()
        | 2uy -> made[reader.ReadInt32()]
        | _ -> (Value.Of declared).Read(reader.ReadBytes(reader.ReadInt32()))

    member private this.ReadFunction() =
        let found = Parts.typeOf (reader.ReadString())

        if found.Module.ModuleVersionId <> Guid(reader.ReadBytes 16) then
            let name = found.Assembly.GetName().Name
            raise (JobCodeException $"{name} was rebuilt after the program started. Restart the program.")

        let work = RuntimeHelpers.GetUninitializedObject found
        made.Add work

        for field in Parts.fieldsOf found do
            match this.Read field.FieldType with
            | null -> ()
            | value -> field.SetValue(work, value)

        work

/// Writes and reads functions with the top-level values that they use.
module internal Functions =
    let private topLevel = Dictionary<FieldInfo, byte[]>()

    /// <exception cref="T:Paxtor.JobCaptureException">The function uses a value that cannot be sent.</exception>
    let write (work: 'Input -> 'Output) : byte[] =
        use stream = new MemoryStream()
        use writer = new BinaryWriter(stream)
        let used = ResizeArray()

        let add (name: string) declared value =
            let part = PartWriter used
            part.Write(name, declared, value)
            writer.Write part.Bytes.Length
            writer.Write part.Bytes

        add "" typeof<'Input -> 'Output> work
        // The values may be functions that use more of them.
        let mutable next = 0

        while next < used.Count do
            let field = used[next]
            writer.Write field.DeclaringType.AssemblyQualifiedName
            writer.Write field.Name
            add field.Name field.FieldType (field.GetValue null)
            next <- next + 1

        writer.Flush()
        stream.ToArray()

    let read<'Function> (bytes: byte[]) : 'Function =
        use reader = new BinaryReader(new MemoryStream(bytes))
        let part () = reader.ReadBytes(reader.ReadInt32())
        let work = part ()

        while reader.BaseStream.Position < reader.BaseStream.Length do
            let declaring = Parts.typeOf (reader.ReadString())
            let flags = BindingFlags.Static ||| BindingFlags.Public ||| BindingFlags.NonPublic
            let field = declaring.GetField(reader.ReadString(), flags)
            let value = part ()

            // The program itself has its own values. Jobs with the same value share it.
            let isProgram =
                declaring.Assembly = Assembly.GetEntryAssembly()
                && AssemblyLoadContext.GetLoadContext declaring.Assembly = AssemblyLoadContext.Default

            if not isProgram then
                lock topLevel (fun () ->
                    match topLevel.TryGetValue field with
                    | true, known when known.AsSpan().SequenceEqual(ReadOnlySpan value) -> ()
                    | _ ->
                        field.SetValue(null, PartReader(value).Read field.FieldType)
                        topLevel[field] <- value)

        PartReader(work).Read typeof<'Function> |> unbox<'Function>

/// The method that workers run for a function.
[<AbstractClass; Sealed>]
type internal Function private () =
    static member Run(work: byte[], input: byte[]) : Task<byte[]> =
        let run = Functions.read<byte[] -> Task<byte[]>> work
        run input
