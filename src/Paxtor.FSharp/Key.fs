namespace Paxtor.FSharp

open System
open Microsoft.FSharp.Reflection
open Paxtor

/// <summary>Creates keys for locks and virtual actors from F# values.</summary>
[<RequireQualifiedAccess>]
module Key =
    let private isOption (declared: Type) =
        declared.IsGenericType
        && (declared.GetGenericTypeDefinition() = typedefof<option<_>>
            || declared.GetGenericTypeDefinition() = typedefof<voption<_>>)

    let private isList (declared: Type) =
        declared.IsGenericType && declared.GetGenericTypeDefinition() = typedefof<list<_>>

    /// The common cases, which need no reflection.
    let private isSimple (value: obj) =
        match value with
        | :? string
        | :? int
        | :? int64
        | :? Guid
        | :? LockKey -> true
        | _ -> false

    /// Turns a value into one that the C# keys know. Uses the declared type, because None is null.
    let rec private plain (declared: Type) (value: obj) : obj =
        if isOption declared then
            let case, fields = FSharpValue.GetUnionFields(value, declared)
            let inner = declared.GetGenericArguments()[0]
            box (FSharpKeys.OptionKey(if case.GetFields().Length = 0 then [||] else [| plain inner fields[0] |]))
        elif isNull value || isSimple value then
            value
        else
            let actual = value.GetType()

            if FSharpType.IsTuple actual then
                let parts = Array.map2 plain (FSharpType.GetTupleElements actual) (FSharpValue.GetTupleFields value)
                box (LockKey.Tuple(parts[0], parts[1], parts[2..]))
            elif isList actual then
                items (actual.GetGenericArguments()[0]) value
            elif actual.IsSZArray && not (actual.GetElementType().IsPrimitive) then
                items (actual.GetElementType()) value
            elif FSharpType.IsUnion actual then
                ofUnion actual value
            else
                value

    and private items element value =
        value :?> System.Collections.IEnumerable |> Seq.cast<obj> |> Seq.map (plain element) |> Seq.toArray |> box

    and private ofUnion actual value =
        let case, fields = FSharpValue.GetUnionFields(value, actual)
        let declaring = case.DeclaringType

        match declaring.GetCustomAttributes(typeof<PaxtorKeyAttribute>, false) with
        | [| :? PaxtorKeyAttribute as named |] ->
            let plainField (field: Reflection.PropertyInfo) part = plain field.PropertyType part
            let parts = Array.map2 plainField (case.GetFields()) fields
            box (FSharpKeys.UnionKey(named.Name, case.Name, parts))
        | _ ->
            let remedy = "Declare a stable name for it: [<PaxtorKey(\"name\")>] on the type."
            invalidArg "value" $"A value of the union {declaring} cannot be used as a key. {remedy}"

    /// <summary>Creates a key from a value.</summary>
    /// <remarks>
    /// Strings, numbers, GUIDs, dates, bytes, tuples, lists and arrays produce the same keys as in C#. Options are keys
    /// too, as are records and unions that declare a stable name with <c>[&lt;PaxtorKey("name")&gt;]</c>. Union cases
    /// are identified by name. <c>key.As&lt;'T&gt;()</c> converts a key back.
    /// </remarks>
    /// <param name="value">
    /// The value. Options and unions can be in tuples, lists, arrays, options and unions, but not in records.
    /// </param>
    /// <exception cref="T:System.ArgumentException">The type of the value cannot be a key.</exception>
    let from<'Value> (value: 'Value) : LockKey =
        LockKey.From(plain typeof<'Value> (box value))
